package batch_test

import (
	"context"
	"fmt"
	"os"

	"lightcone/internal/sweep/batch"
)

// Records are ordered by point and replication, whichever run ends first.
func Example() {
	dir, err := os.MkdirTemp("", "batch")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(dir)
	task := batch.Task{
		Key:    "example",
		Points: 2,
		Need:   func(int, [][]byte) int { return 3 },
		Run:    func(j batch.Job) ([]byte, error) { return fmt.Appendf(nil, "%d.%d", j.Point, j.Replication), nil },
	}
	records, err := batch.Run(context.Background(), dir, task, batch.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Printf("%s\n", records)
	// Output: [[0.0 0.1 0.2] [1.0 1.1 1.2]]
}
