//go:build consumerprotocol

// Only franz-go 1.22 and newer have an option for the consumer protocol (KIP-848).
package main

import "github.com/twmb/franz-go/pkg/kgo"

func init() {
	consumerProtocol = kgo.ServerSideBalancer()
}
