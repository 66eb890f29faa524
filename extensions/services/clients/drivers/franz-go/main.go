// The driver for franz-go. docs/reference/client-drivers.md describes the protocol.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

type object = map[string]any

type partition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

type request struct {
	partition
	ID              int
	Op              string
	Config, Options map[string]string
	Topics          []string
	Add, Remove     []partition
	Key, Value      *string
	Headers         [][2]string
	TimeoutMs       int
}

var (
	output  *json.Encoder
	writing sync.Mutex
	client  *kgo.Client
	current *settings
	// franz-go leaves it to the application to abort a transaction in which a record has failed.
	failedSend atomic.Pointer[error]
	// The uncommitted offsets at the start of the latest poll.
	finished atomic.Pointer[map[string]map[int32]kgo.EpochOffset]
)

func main() {
	connection, err := net.Dial("tcp", os.Getenv("TRIAL_ADDRESS"))
	if err != nil {
		log.Fatal(err)
	}
	output = json.NewEncoder(connection)
	write(object{"protocol": 1})
	for input := json.NewDecoder(connection); ; {
		var r request
		if err := input.Decode(&r); err != nil {
			log.Fatal(err)
		}
		if r.Op == "send" {
			send(r)
		} else {
			reply := object{"id": r.ID}
			if err := perform(r, reply); err != nil {
				reply["error"] = describe(err, recoveryOf(r.Op, err))
			}
			write(reply)
		}
	}
}

func write(message object) {
	writing.Lock()
	defer writing.Unlock()
	if err := output.Encode(message); err != nil {
		log.Fatal(err)
	}
}

func perform(r request, reply object) error {
	switch r.Op {
	case "producer", "consumer":
		return open(r, reply)
	case "assign":
		assign(r)
		return nil
	case "poll":
		return poll(r, reply)
	case "close":
		client.Close()
		return nil
	case "flush":
		return client.Flush(context.Background())
	case "commit-offsets":
		return client.CommitUncommittedOffsets(context.Background())
	case "init-transactions":
		_, _, err := client.ProducerID(context.Background())
		return err
	case "begin-transaction":
		failedSend.Store(nil)
		return client.BeginTransaction()
	case "commit-transaction":
		if err := client.Flush(context.Background()); err != nil {
			return err
		}
		if err := failedSend.Load(); err != nil {
			return *err
		}
		return client.EndTransaction(context.Background(), kgo.TryCommit)
	case "abort-transaction":
		if err := client.AbortBufferedRecords(context.Background()); err != nil {
			return err
		}
		return client.EndTransaction(context.Background(), kgo.TryAbort)
	}
	log.Fatalf("unknown operation %s", r.Op)
	return nil
}

func open(r request, reply object) (err error) {
	if current, err = translate(r.Config, r.Options); err != nil {
		return err
	}
	if r.Topics != nil {
		current.add(kgo.ConsumeTopics(r.Topics...), kgo.OnPartitionsAssigned(report("assigned")))
		current.add(kgo.OnPartitionsRevoked(revoked), kgo.OnPartitionsLost(lost))
	}
	if os.Getenv("DRIVER_LOG") != "" {
		current.add(kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelDebug, nil)))
	}
	reply["ignored"] = current.ignored
	client, err = kgo.NewClient(current.options...)
	return err
}

// revoked replaces franz-go's own callback, so it commits what that one would: all but the last poll.
func revoked(ctx context.Context, c *kgo.Client, gone map[string][]int32) {
	if offsets := finished.Swap(nil); offsets != nil && current.commitsAutomatically {
		c.CommitOffsetsSync(context.Background(), *offsets, nil)
	}
	report("revoked")(ctx, c, gone)
}

func lost(ctx context.Context, c *kgo.Client, gone map[string][]int32) {
	finished.Store(nil)
	report("lost")(ctx, c, gone)
}

func report(event string) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, _ *kgo.Client, changed map[string][]int32) {
		list := []partition{}
		for topic, numbers := range changed {
			for _, number := range numbers {
				list = append(list, partition{topic, number})
			}
		}
		write(object{"event": event, "partitions": list})
	}
}

func send(r request) {
	record := &kgo.Record{Topic: r.Topic, Partition: r.Partition, Key: encode(r.Key), Value: encode(r.Value)}
	for _, header := range r.Headers {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: header[0], Value: []byte(header[1])})
	}
	client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
		if err != nil {
			failedSend.CompareAndSwap(nil, &err)
			write(object{"id": r.ID, "error": describe(err, "retry")})
		} else {
			write(object{"id": r.ID, "offset": record.Offset})
		}
	})
}

func assign(r request) {
	removed := map[string][]int32{}
	for _, one := range r.Remove {
		removed[one.Topic] = append(removed[one.Topic], one.Partition)
	}
	client.RemoveConsumePartitions(removed)
	added := map[string]map[int32]kgo.Offset{}
	for _, one := range r.Add {
		if added[one.Topic] == nil {
			added[one.Topic] = map[int32]kgo.Offset{}
		}
		added[one.Topic][one.Partition] = current.start
	}
	client.AddConsumePartitions(added)
}

func poll(r request, reply object) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.TimeoutMs)*time.Millisecond)
	defer cancel()
	offsets := client.UncommittedOffsets()
	finished.Store(&offsets)
	fetches := client.PollRecords(ctx, current.maxPollRecords)
	records := []object{}
	fetches.EachRecord(func(one *kgo.Record) {
		records = append(records, object{
			"topic": one.Topic, "partition": one.Partition, "offset": one.Offset,
			"key": text(one.Key), "value": text(one.Value),
		})
	})
	reply["records"] = records
	for _, failure := range fetches.Errors() {
		if !errors.Is(failure.Err, context.DeadlineExceeded) {
			return failure.Err
		}
	}
	return nil
}

func encode(text *string) []byte {
	if text == nil {
		return nil
	}
	return []byte(*text)
}

func text(bytes []byte) any {
	if bytes == nil {
		return nil
	}
	return string(bytes)
}

// recoveryOf follows the documentation of EndTransaction.
func recoveryOf(op string, err error) string {
	switch op {
	case "poll", "commit-offsets":
		if errors.Is(err, kerr.FencedInstanceID) {
			return "close"
		}
		return "retry"
	case "commit-transaction":
		if failedSend.Load() != nil || errors.Is(err, kerr.OperationNotAttempted) || errors.Is(err, kerr.TransactionAbortable) {
			return "abort"
		}
	}
	return "close"
}

// franz-go uses one error for both kinds of rejection, but adds the compressed size only to a broker's.
func wasNeverQueued(message string) bool {
	return strings.Contains(message, "(uncompressed_bytes=") && !strings.Contains(message, " compressed_bytes=")
}

func describe(err error, recovery string) object {
	code := "CLIENT_ERROR"
	var fromBroker *kerr.Error
	var dataLoss *kgo.ErrDataLoss
	var network net.Error
	switch {
	case errors.Is(err, kerr.MessageTooLarge) && wasNeverQueued(err.Error()):
		return object{"code": "RECORD_TOO_LARGE", "message": err.Error(), "definite": true}
	case errors.As(err, &fromBroker):
		code = fromBroker.Message
	case errors.As(err, &dataLoss):
		code = "LOG_TRUNCATION"
	case errors.Is(err, kgo.ErrRecordTimeout):
		code = "TIMEOUT"
	case errors.Is(err, kgo.ErrRecordRetries):
		code = "RETRIES_EXHAUSTED"
	case errors.As(err, &network):
		code = "NETWORK_EXCEPTION"
	}
	return object{"code": code, "message": err.Error(), "recovery": recovery}
}
