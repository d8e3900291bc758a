package correct

import (
	"bytes"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestBoundedQueueDeliversEachItemOnce(t *testing.T) {
	const producerCount = 3
	const itemsPerProducer = 10
	queue := NewQueue(2)

	var deliveries [producerCount * itemsPerProducer]atomic.Int32
	var consumers sync.WaitGroup
	for range 2 {
		consumers.Go(func() {
			for {
				item, ok := queue.Take()
				if !ok {
					return
				}
				deliveries[item].Add(1)
			}
		})
	}
	var producers sync.WaitGroup
	for producer := range producerCount {
		producers.Go(func() {
			for i := range itemsPerProducer {
				queue.Put(producer*itemsPerProducer + i)
			}
		})
	}
	producers.Wait()
	queue.Close()
	consumers.Wait()

	for item := range deliveries {
		if got := deliveries[item].Load(); got != 1 {
			t.Errorf("item %d was delivered %d times, want 1", item, got)
		}
	}
}

func TestParallelSubtestsLoadFixtureOnce(t *testing.T) {
	var once sync.Once
	var ports map[string]int
	loads := 0
	load := func() {
		loads++
		time.Sleep(time.Millisecond) // Other subtests arrive during the load.
		ports = map[string]int{"ssh": 22, "http": 80, "https": 443}
	}
	t.Cleanup(func() {
		if loads > 1 {
			t.Errorf("the fixture was loaded %d times, want 1", loads)
		}
	})

	for _, service := range []string{"ssh", "http", "https"} {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			once.Do(load)
			if ports[service] == 0 {
				t.Errorf("the fixture has no port for %s", service)
			}
		})
	}
}

func TestReadersNeverSeeHalfATransfer(t *testing.T) {
	const total = 100
	var mu sync.RWMutex
	checking := total
	savings := 0

	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for range 10 {
				mu.Lock()
				checking--
				runtime.Gosched()
				savings++
				mu.Unlock()
			}
		})
	}
	for range 3 {
		wg.Go(func() {
			for range 10 {
				mu.RLock()
				sum := checking + savings
				mu.RUnlock()
				if sum != total {
					t.Errorf("the accounts add up to %d, want %d", sum, total)
				}
			}
		})
	}
	wg.Wait()
}

func TestPooledBuffersAreNotShared(t *testing.T) {
	pool := sync.Pool{New: func() any { return new(bytes.Buffer) }}
	render := func(worker, line int) string {
		buffer := pool.Get().(*bytes.Buffer)
		defer pool.Put(buffer)
		buffer.Reset()
		fmt.Fprintf(buffer, "worker %d", worker)
		runtime.Gosched()
		fmt.Fprintf(buffer, ", line %d", line)
		return buffer.String()
	}

	var wg sync.WaitGroup
	for worker := range 4 {
		wg.Go(func() {
			for line := range 10 {
				want := fmt.Sprintf("worker %d, line %d", worker, line)
				if got := render(worker, line); got != want {
					t.Errorf("rendered %q, want %q", got, want)
				}
			}
		})
	}
	wg.Wait()
}

func TestPollingSeesPublishedValue(t *testing.T) {
	var leader string
	var elected atomic.Bool

	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for !elected.Load() {
				runtime.Gosched()
			}
			if leader != "n1" {
				t.Errorf("the leader is %q, want %q", leader, "n1")
			}
		})
	}
	wg.Go(func() {
		time.Sleep(time.Millisecond) // The election runs.
		leader = "n1"
		elected.Store(true)
	})
	wg.Wait()
}

func TestSingleFlightNeverOverlapsLoads(t *testing.T) {
	const callers = 6
	var loading, loads, sharedResults atomic.Int32
	load := func() string {
		defer loading.Add(-1)
		if loading.Add(1) > 1 {
			t.Error("two loads of one key overlap")
		}
		loads.Add(1)
		time.Sleep(2 * time.Millisecond) // The database responds.
		return "Ada"
	}

	var flights SingleFlight
	var wg sync.WaitGroup
	for range callers {
		wg.Go(func() {
			name, shared := flights.Do("user/1", load)
			if name != "Ada" {
				t.Errorf("loaded %q, want %q", name, "Ada")
			}
			if shared {
				sharedResults.Add(1)
			}
		})
	}
	wg.Wait()

	// The number of loads depends on the schedule, but each caller either loads or shares.
	if got := loads.Load() + sharedResults.Load(); got != callers {
		t.Errorf("%d callers loaded or shared, want %d", got, callers)
	}
}
