package correct

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestWorkerPoolRunsEveryJob(t *testing.T) {
	const jobCount = 50
	jobs := make(chan int)
	results := make(chan int)

	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for job := range jobs {
				results <- job * job
			}
		})
	}
	go func() {
		for job := 1; job <= jobCount; job++ {
			jobs <- job
		}
		close(jobs)
		workers.Wait()
		close(results)
	}()

	sum := 0
	for result := range results {
		sum += result
	}
	if want := jobCount * (jobCount + 1) * (2*jobCount + 1) / 6; sum != want {
		t.Errorf("the squares add up to %d, want %d", sum, want)
	}
}

func TestFirstErrorCancelsOtherTasks(t *testing.T) {
	const healthyShards = 4
	errShardDown := errors.New("shard is down")
	group, ctx := NewGroup(t.Context())

	var canceled atomic.Int32
	for range healthyShards {
		group.Go(func() error {
			<-ctx.Done()
			canceled.Add(1)
			return ctx.Err()
		})
	}
	group.Go(func() error { return errShardDown })

	if err := group.Wait(); !errors.Is(err, errShardDown) {
		t.Errorf("Wait returned %v, want %v", err, errShardDown)
	}
	if got := canceled.Load(); got != healthyShards {
		t.Errorf("%d tasks were canceled, want %d", got, healthyShards)
	}
}

// generate sends 0, 1, 2 and so on until the context is canceled.
func generate(ctx context.Context) <-chan int {
	out := make(chan int)
	go func() {
		defer close(out)
		for n := 0; ctx.Err() == nil; n++ {
			select {
			case out <- n:
			case <-ctx.Done():
			}
		}
	}()
	return out
}

// multiples passes on the multiples of a factor until its input ends or the context is canceled.
func multiples(ctx context.Context, in <-chan int, factor int) <-chan int {
	out := make(chan int, 1)
	go func() {
		defer close(out)
		for n := range in {
			if n%factor != 0 {
				continue
			}
			select {
			case out <- n:
			case <-ctx.Done():
				return
			}
		}
	}()
	return out
}

func TestPipelineStopsWhenConsumerLeaves(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	evens := multiples(ctx, generate(ctx), 2)
	sixes := multiples(ctx, evens, 3)

	for i := range 5 {
		if got := <-sixes; got != 6*i {
			t.Errorf("value %d is %d, want %d", i, got, 6*i)
		}
	}

	cancel()
	for range sixes {
		// The last stage must close its output.
	}
}

// raise sets peak to n, unless peak is already greater.
func raise(peak *atomic.Int32, n int32) {
	for {
		old := peak.Load()
		if old >= n || peak.CompareAndSwap(old, n) {
			return
		}
	}
}

func TestSemaphoreLimitsConcurrency(t *testing.T) {
	const limit = 3
	semaphore := make(chan struct{}, limit)

	var running, peak atomic.Int32
	var wg sync.WaitGroup
	for range 12 {
		semaphore <- struct{}{}
		wg.Go(func() {
			defer func() { <-semaphore }()
			defer running.Add(-1)
			n := running.Add(1)
			raise(&peak, n)
			time.Sleep(time.Millisecond) // The task runs.
			if got := peak.Load(); got < n {
				t.Errorf("the peak is %d, want at least %d", got, n)
			}
		})
	}
	wg.Wait()

	if got := peak.Load(); got > limit {
		t.Errorf("%d tasks ran at once, want at most %d", got, limit)
	}
}

func TestSubscribersGetAllEventsBeforeShutdown(t *testing.T) {
	var broker Broker
	var wg sync.WaitGroup

	received := make([][]int, 3)
	for i := range received {
		events := broker.Subscribe()
		wg.Go(func() {
			for event := range events {
				received[i] = append(received[i], event)
			}
		})
	}

	var published []int
	halfway := make(chan struct{})
	wg.Go(func() {
		for event := range 20 {
			if event == 10 {
				close(halfway)
			}
			if broker.Publish(event) {
				published = append(published, event)
			}
		}
	})
	<-halfway
	wg.Go(broker.Shutdown)
	broker.Shutdown()
	wg.Wait()

	for i, got := range received {
		if !slices.Equal(got, published) {
			t.Errorf("subscriber %d received %v, want %v", i, got, published)
		}
	}
}

// prefetch yields the values from a background goroutine, which stays a few values ahead.
func prefetch(values []int) iter.Seq[int] {
	return func(yield func(int) bool) {
		ahead := make(chan int, 2)
		stop := make(chan struct{})
		defer close(stop)
		go func() {
			defer close(ahead)
			for _, value := range values {
				select {
				case ahead <- value:
				case <-stop:
					return
				}
			}
		}()
		for value := range ahead {
			if !yield(value) {
				return
			}
		}
	}
}

func TestPulledIteratorsInterleave(t *testing.T) {
	nextEven, stopEvens := iter.Pull(prefetch([]int{0, 2, 4, 6, 8, 10, 12, 14, 16}))
	defer stopEvens()

	var got []int
	for odd := range prefetch([]int{1, 3, 5}) {
		even, ok := nextEven()
		if !ok {
			t.Fatal("the even numbers ended early")
		}
		got = append(got, even, odd)
	}

	if want := []int{0, 1, 2, 3, 4, 5}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
