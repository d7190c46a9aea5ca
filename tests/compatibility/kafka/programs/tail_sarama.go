// go run tail_sarama.go HOST:PORT TOPIC ISOLATION_LEVEL
package main

import (
	"fmt"
	"os"

	"github.com/Shopify/sarama"
)

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	if os.Args[3] == "read_committed" {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer(os.Args[1:2], config)
	if err != nil {
		panic(err)
	}
	partition, err := consumer.ConsumePartition(os.Args[2], 0, sarama.OffsetOldest)
	if err != nil {
		panic(err)
	}
	for record := range partition.Messages() {
		fmt.Printf("read %d %s\n", record.Offset, record.Key)
	}
}
