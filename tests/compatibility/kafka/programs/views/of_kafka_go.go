// Prints a consumer's view for SameHistoriesTest.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:        os.Args[1:2],
		GroupID:        os.Args[2],
		GroupTopics:    os.Args[4:],
		CommitInterval: 200 * time.Millisecond,
	})
	for {
		record, err := reader.ReadMessage(context.Background())
		if err != nil {
			panic(err)
		}
		fmt.Printf("read %s %d %x %x\n", record.Topic, record.Offset, record.Key, record.Value)
		fmt.Println("view", record.Topic, "lag", record.HighWaterMark-record.Offset-1)
	}
}
