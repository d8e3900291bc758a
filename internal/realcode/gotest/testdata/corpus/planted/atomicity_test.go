package planted

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestLastItemIsSoldOnce(t *testing.T) {
	var inventory Inventory
	inventory.Restock("ticket", 1)

	var sold atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			if inventory.Reserve("ticket") {
				sold.Add(1)
			}
		})
	}
	wg.Wait()

	if got := sold.Load(); got != 1 {
		t.Errorf("sold %d tickets, want 1", got)
	}
}

func TestAllUsageIsBilled(t *testing.T) {
	const requests = 60
	const requestSize = 512
	tenants := []string{"red", "green", "blue", "gray"}
	usage := NewUsage()

	var wg sync.WaitGroup
	for _, tenant := range tenants {
		wg.Go(func() {
			for range requests {
				usage.Record(tenant, requestSize)
			}
			usage.Bill(tenant)
		})
	}
	wg.Wait()

	want := len(tenants) * requests * requestSize
	if got := usage.Billed(); got != want {
		t.Errorf("billed %d bytes, want %d", got, want)
	}
}

func TestLoggerClosesWhileInUse(t *testing.T) {
	logger := NewLogger()
	logger.Log("started")

	var wg sync.WaitGroup
	wg.Go(func() { logger.Log("client disconnected") })
	lines := logger.Close()
	wg.Wait()

	if !slices.Contains(lines, "started") {
		t.Errorf("wrote %q, want the line that was logged before Close", lines)
	}
}

func TestStreamClosesAfterCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	stream := OpenStream(ctx)

	cancel()
	stream.Close()

	select {
	case <-stream.Done():
	default:
		t.Error("the stream is open after Close")
	}
}

func TestFreeListLendsEachSlotOnce(t *testing.T) {
	list := NewFreeList(8)

	var reader, header, body int32
	var wg sync.WaitGroup
	wg.Go(func() { reader = list.Get() })
	wg.Go(func() {
		scratch := list.Get()
		header = list.Get()
		list.Put(scratch)
		body = list.Get()
	})
	wg.Wait()

	if reader == header || reader == body || header == body {
		t.Errorf("slots %d, %d and %d are in use, want three different slots", reader, header, body)
	}
}

func TestCacheServesLatestWrite(t *testing.T) {
	const products = 40
	var store CachedStore
	for product := range products {
		store.Write(fmt.Sprint("price/", product), "10")
	}

	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			for product := range products {
				store.Read(fmt.Sprint("price/", product))
			}
		})
	}
	wg.Go(func() { store.Write("price/25", "12") })
	wg.Wait()

	if got := store.Read("price/25"); got != "12" {
		t.Errorf("read %q after the write, want %q", got, "12")
	}
}

func TestCheckpointSavesOffset(t *testing.T) {
	path := filepath.Join(t.TempDir(), "offset")
	checkpoint := OpenCheckpoint(path, 100*time.Millisecond)
	for range 3 {
		checkpoint.Advance()
	}

	err := checkpoint.Save()
	checkpoint.Close()
	if err != nil {
		t.Fatal(err)
	}

	saved, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(saved) != "3" {
		t.Errorf("saved offset %q, want %q", saved, "3")
	}
}

func TestClientsShareOneConnection(t *testing.T) {
	pool := NewConnPool("primary")

	var wg sync.WaitGroup
	arrivals := []time.Duration{0, time.Millisecond, 40 * time.Millisecond}
	for _, arrival := range arrivals {
		wg.Go(func() {
			time.Sleep(arrival)
			conn := pool.Acquire()
			defer pool.Release(conn)
			time.Sleep(5 * time.Millisecond) // The query runs.
		})
	}
	wg.Wait()

	if got := pool.Idle(); got != 1 {
		t.Errorf("%d connections are idle, want 1", got)
	}
}
