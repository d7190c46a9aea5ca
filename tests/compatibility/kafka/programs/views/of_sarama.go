// Prints a consumer's view for SameHistoriesTest.
package main

import (
	"fmt"
	"os"

	"github.com/Shopify/sarama"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Consumer.Offsets.Retention = 1 << 50 // selects a version of OffsetCommit that Kafka 4 still has
	if os.Args[3] == "read_committed" {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	client := must(sarama.NewClient(os.Args[1:2], config))
	consumer := must(sarama.NewConsumerFromClient(client))
	group := must(sarama.NewOffsetManagerFromClient(os.Args[2], client))
	for _, topic := range os.Args[4:] {
		partition := must(consumer.ConsumePartition(topic, 0, sarama.OffsetOldest))
		offsets := must(group.ManagePartition(topic, 0))
		go func() {
			for record := range partition.Messages() {
				fmt.Printf("read %s %d %x %x\n", record.Topic, record.Offset, record.Key, record.Value)
				fmt.Println("view", record.Topic, "lag", partition.HighWaterMarkOffset()-record.Offset-1)
				offsets.MarkOffset(record.Offset+1, "")
			}
		}()
	}
	select {}
}
