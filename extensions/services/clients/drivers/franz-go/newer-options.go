//go:build since122

// Only franz-go 1.22 and newer have the consumer protocol (KIP-848) and offsets by duration as options.
package main

import "github.com/twmb/franz-go/pkg/kgo"

func init() {
	consumerProtocol = kgo.ServerSideBalancer()
	lookback = kgo.LookbackOffset
}
