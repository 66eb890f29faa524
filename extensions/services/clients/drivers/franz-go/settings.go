// Translates Kafka's settings to franz-go's options.
package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type settings struct {
	options              []kgo.Opt
	ignored              []string
	start                kgo.Offset
	maxPollRecords       int
	commitsAutomatically bool
}

// These are nil before franz-go 1.22.
var (
	consumerProtocol kgo.Opt
	lookback         func(time.Duration) kgo.Offset
)

var byDuration = regexp.MustCompile(`(?i)^by_duration:P(?:(\d+)D)?(?:T(.+))?$`)

var codecs = map[string]func() kgo.CompressionCodec{
	"none":   kgo.NoCompression,
	"gzip":   kgo.GzipCompression,
	"snappy": kgo.SnappyCompression,
	"lz4":    kgo.Lz4Compression,
	"zstd":   kgo.ZstdCompression,
}

var balancers = map[string]func() kgo.GroupBalancer{
	"range":              kgo.RangeBalancer,
	"roundrobin":         kgo.RoundRobinBalancer,
	"sticky":             kgo.StickyBalancer,
	"cooperative-sticky": kgo.CooperativeStickyBalancer,
}

func (s *settings) add(options ...kgo.Opt) {
	s.options = append(s.options, options...)
}

// franz-go's options are functions, so `options` has Kafka's names too, and the names of some switches.
func translate(config, options map[string]string) (*settings, error) {
	s := &settings{ignored: []string{}, start: kgo.NewOffset().AtStart()}
	s.add(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	maps.Copy(config, options)
	for _, name := range slices.Sorted(maps.Keys(config)) {
		if s.apply(name, config) {
			continue
		}
		if _, isOption := options[name]; isOption {
			return nil, fmt.Errorf("the driver has no option %s=%s", name, config[name])
		}
		s.ignored = append(s.ignored, name)
	}
	return s, nil
}

// apply returns false if the driver does not translate the setting.
func (s *settings) apply(name string, config map[string]string) bool {
	value := config[name]
	number, _ := strconv.Atoi(value)
	if option := numeric(name, number); option != nil {
		s.add(option...)
		return true
	}
	switch name {
	case "bootstrap.servers":
		s.add(kgo.SeedBrokers(strings.Split(value, ",")...))
	case "client.id":
		s.add(kgo.ClientID(value))
	case "transactional.id":
		s.add(kgo.TransactionalID(value))
	case "group.id":
		s.add(kgo.ConsumerGroup(value))
	case "group.instance.id":
		s.add(kgo.InstanceID(value))
	case "client.rack":
		s.add(kgo.Rack(value))
	case "compression.type":
		codec, isKnown := codecs[value]
		if !isKnown {
			return false
		}
		s.add(kgo.ProducerBatchCompression(codec()))
	case "auto.offset.reset":
		start, isKnown := startOf(value, config["group.id"] != "")
		if !isKnown {
			return false
		}
		s.start = start
		s.add(kgo.ConsumeResetOffset(start))
	case "max.poll.records":
		s.maxPollRecords = number
	case "max.in.flight.requests.per.connection":
		if config["enable.idempotence"] != "false" {
			return false
		}
		s.add(kgo.MaxProduceRequestsInflightPerBroker(number))
	case "partition.assignment.strategy":
		var chosen []kgo.GroupBalancer
		for _, strategy := range strings.Split(value, ",") {
			balancer, isKnown := balancers[strings.TrimSpace(strategy)]
			if !isKnown {
				return false
			}
			chosen = append(chosen, balancer())
		}
		s.add(kgo.Balancers(chosen...))
	default:
		return s.choose(name + "=" + value)
	}
	return true
}

// startOf translates auto.offset.reset. franz-go can demand a committed offset only in a group.
func startOf(reset string, isInGroup bool) (kgo.Offset, bool) {
	switch reset {
	case "earliest":
		return kgo.NewOffset().AtStart(), true
	case "latest":
		return kgo.NewOffset().AtEnd(), true
	case "none":
		return kgo.NewOffset().AtCommitted(), isInGroup
	}
	parts := byDuration.FindStringSubmatch(reset)
	if parts == nil || lookback == nil {
		return kgo.Offset{}, false
	}
	days, _ := strconv.Atoi(parts[1])
	duration, err := time.ParseDuration(fmt.Sprint(24*days, "h", strings.ToLower(parts[2])))
	return lookback(duration), err == nil
}

func (s *settings) choose(choice string) bool {
	switch choice {
	case "acks=all", "enable.idempotence=true", "isolation.level=read_uncommitted",
		"group.protocol=classic", "allow.auto.create.topics=false":
	case "acks=1":
		s.add(kgo.RequiredAcks(kgo.LeaderAck()))
	case "acks=0":
		s.add(kgo.RequiredAcks(kgo.NoAck()))
	case "enable.idempotence=false":
		s.add(kgo.DisableIdempotentWrite())
	case "isolation.level=read_committed":
		s.add(kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	case "allow.auto.create.topics=true":
		s.add(kgo.AllowAutoTopicCreation())
	case "enable.auto.commit=true":
		s.commitsAutomatically = true
	case "enable.auto.commit=false":
		s.add(kgo.DisableAutoCommit())
	case "group.protocol=consumer":
		if consumerProtocol == nil {
			return false
		}
		s.add(consumerProtocol)
	case "GreedyAutoCommit=true":
		s.add(kgo.GreedyAutoCommit())
	case "StopProducerOnDataLossDetected=true":
		s.add(kgo.StopProducerOnDataLossDetected())
	case "DisableFetchSessions=true":
		s.add(kgo.DisableFetchSessions())
	default:
		return false
	}
	return true
}

func numeric(name string, number int) []kgo.Opt {
	millis := time.Duration(number) * time.Millisecond
	return map[string][]kgo.Opt{
		"retries":                            {kgo.RecordRetries(number)},
		"linger.ms":                          {kgo.ProducerLinger(millis)},
		"buffer.memory":                      {kgo.MaxBufferedBytes(number)},
		"max.request.size":                   {kgo.ProducerBatchMaxBytes(int32(number))},
		"delivery.timeout.ms":                {kgo.RecordDeliveryTimeout(millis)},
		"request.timeout.ms":                 {kgo.ProduceRequestTimeout(millis), kgo.RequestTimeoutOverhead(millis)},
		"default.api.timeout.ms":             {kgo.RetryTimeout(millis)},
		"retry.backoff.ms":                   {kgo.RetryBackoffFn(func(int) time.Duration { return millis })},
		"metadata.max.age.ms":                {kgo.MetadataMaxAge(millis), kgo.MetadataMinAge(min(millis, 5*time.Second))},
		"socket.connection.setup.timeout.ms": {kgo.DialTimeout(millis)},
		"connections.max.idle.ms":            {kgo.ConnIdleTimeout(millis)},
		"transaction.timeout.ms":             {kgo.TransactionTimeout(millis)},
		"fetch.min.bytes":                    {kgo.FetchMinBytes(int32(number))},
		"fetch.max.bytes":                    {kgo.FetchMaxBytes(int32(number))},
		"fetch.max.wait.ms":                  {kgo.FetchMaxWait(millis)},
		"max.partition.fetch.bytes":          {kgo.FetchMaxPartitionBytes(int32(number))},
		"session.timeout.ms":                 {kgo.SessionTimeout(millis)},
		"heartbeat.interval.ms":              {kgo.HeartbeatInterval(millis)},
		"max.poll.interval.ms":               {kgo.RebalanceTimeout(millis)},
		"auto.commit.interval.ms":            {kgo.AutoCommitInterval(millis)},
	}[name]
}
