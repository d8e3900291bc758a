package correct

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestTimeoutReachesChildContexts(t *testing.T) {
	const timeout = 5 * time.Millisecond
	start := time.Now()
	parent, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()

	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			child, cancel := context.WithTimeout(parent, time.Hour)
			defer cancel()
			<-child.Done()
			if err := child.Err(); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the child ended with %v, want %v", err, context.DeadlineExceeded)
			}
			if elapsed := time.Since(start); elapsed < timeout {
				t.Errorf("the child ended after %v, want at least %v", elapsed, timeout)
			}
		})
	}
	wg.Wait()
}

func TestTickerFlushesEveryRecord(t *testing.T) {
	records := make(chan int)
	batches := make(chan []int)
	go func() {
		defer close(batches)
		ticker := time.NewTicker(2 * time.Millisecond)
		defer ticker.Stop()
		var batch []int
		for {
			select {
			case record, ok := <-records:
				if !ok {
					batches <- batch
					return
				}
				batch = append(batch, record)
			case <-ticker.C:
				if len(batch) > 0 {
					batches <- batch
					batch = nil
				}
			}
		}
	}()
	want := []int{1, 2, 3, 4, 5, 6, 7, 8}
	go func() {
		defer close(records)
		for _, record := range want {
			records <- record
			time.Sleep(time.Millisecond)
		}
	}()

	// The size of each batch depends on the schedule, but the order of the records does not.
	var got []int
	for batch := range batches {
		got = append(got, batch...)
	}
	if !slices.Equal(got, want) {
		t.Errorf("flushed %v, want %v", got, want)
	}
}

func TestRequestEitherCompletesOrTimesOut(t *testing.T) {
	const requests = 5
	var outcomes atomic.Int32

	var wg sync.WaitGroup
	for request := range requests {
		wg.Go(func() {
			timedOut := make(chan struct{})
			watchdog := time.AfterFunc(2*time.Millisecond, func() {
				outcomes.Add(1)
				close(timedOut)
			})
			time.Sleep(time.Duration(request) * time.Millisecond)
			if watchdog.Stop() {
				outcomes.Add(1)
				return
			}
			<-timedOut
		})
	}
	wg.Wait()

	if got := outcomes.Load(); got != requests {
		t.Errorf("%d requests had %d outcomes, want one each", requests, got)
	}
}

// The clock of a bubble advances only when all its goroutines are blocked, so delays cannot change these times.
func TestRetriesBackOffInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		start := time.Now()

		var attempts []time.Duration
		go func() {
			for backoff := time.Second; ; backoff *= 2 {
				attempts = append(attempts, time.Since(start))
				select {
				case <-time.After(backoff):
				case <-ctx.Done():
					return
				}
			}
		}()
		<-ctx.Done()
		synctest.Wait()

		want := []time.Duration{0, time.Second, 3 * time.Second, 7 * time.Second}
		if !slices.Equal(attempts, want) {
			t.Errorf("the attempts were at %v, want %v", attempts, want)
		}
	})
}
