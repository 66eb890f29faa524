// Shows that franz-go 1.22.1 acknowledges a record that it never wrote. See acknowledged-unwritten.md.
//
// The argument is the address of a broker. The program creates a topic there. It exits with 0 if the bug did
// not occur, with 1 if it did, and with 2 if the run was inconclusive.
package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// While it is set, the broker appends records but seems to lose its leadership before it can acknowledge them.
var resigning atomic.Bool

type connection struct {
	net.Conn
	// The version of the Produce requests on this connection, or 0 if it has none.
	produceVersion atomic.Int32
	unread         bytes.Buffer
}

func (c *connection) Write(request []byte) (int, error) {
	if kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.Produce {
		c.produceVersion.Store(int32(binary.BigEndian.Uint16(request[6:])))
	}
	return c.Conn.Write(request)
}

func (c *connection) Read(into []byte) (int, error) {
	if c.unread.Len() == 0 {
		var size int32
		if err := binary.Read(c.Conn, binary.BigEndian, &size); err != nil {
			return 0, err
		}
		response := make([]byte, size)
		if _, err := io.ReadFull(c.Conn, response); err != nil {
			return 0, err
		}
		if version := c.produceVersion.Load(); version > 0 && resigning.Load() {
			response = notLeader(response, int16(version))
		}
		c.unread.Write(binary.BigEndian.AppendUint32(nil, uint32(len(response))))
		c.unread.Write(response)
	}
	return c.unread.Read(into)
}

func notLeader(frame []byte, version int16) []byte {
	response := kmsg.ProduceResponse{Version: version}
	header := 4
	if response.IsFlexible() {
		header++
	}
	require(response.ReadFrom(frame[header:]))
	response.Topics[0].Partitions[0].ErrorCode = kerr.NotLeaderForPartition.Code
	return response.AppendTo(frame[:header:header])
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	plain, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &connection{Conn: plain}, nil
}

func require(err error) {
	if err != nil {
		fmt.Println("INCONCLUSIVE:", err)
		os.Exit(2)
	}
}

func main() {
	if len(os.Args) != 2 {
		require(fmt.Errorf("expected the address of a broker, such as localhost:9092"))
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	topic := fmt.Sprint("acknowledged-unwritten-", time.Now().UnixMilli())
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.Dialer(dial), kgo.ConsumeTopics(topic),
		kgo.RecordDeliveryTimeout(10*time.Second), kgo.MetadataMinAge(time.Second))
	require(err)
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 1, ReplicationFactor: 1}}
	created, err := create.RequestWith(ctx, client)
	require(err)
	require(kerr.ErrorForCode(created.Topics[0].ErrorCode))

	send := func(value string) error {
		record, err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).First()
		fmt.Printf("sent %s: offset %d, error %v\n", value, record.Offset, err)
		return err
	}
	require(send("first"))
	resigning.Store(true)
	if send("second") == nil {
		require(fmt.Errorf("the second send did not time out"))
	}
	resigning.Store(false)
	require(send("third"))
	require(send("last"))

	var log []string
	for !slices.Contains(log, "last") {
		fetches := client.PollFetches(ctx)
		require(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { log = append(log, string(record.Value)) })
	}
	fmt.Println("the log has", log)
	if !slices.Contains(log, "third") {
		fmt.Println("BUG: the third record was acknowledged, and is not in the log")
		os.Exit(1)
	}
	fmt.Println("OK: every acknowledged record is in the log")
}
