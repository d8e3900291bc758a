package process

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestBubbleWaitsUntilGoroutinesBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var stage atomic.Int32
		resume := make(chan struct{})
		go func() {
			stage.Store(1)
			<-resume
			stage.Store(2)
		}()

		synctest.Wait()
		if got := stage.Load(); got != 1 {
			t.Errorf("the goroutine blocked in stage %d, want 1", got)
		}
		close(resume)
		synctest.Wait()
		if got := stage.Load(); got != 2 {
			t.Errorf("the goroutine ended in stage %d, want 2", got)
		}
	})
}

func TestBubbleSleepsExactlyOnItsOwnClock(t *testing.T) {
	const day = 24 * time.Hour
	outside := time.Now()
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		if want := time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC); !start.Equal(want) {
			t.Errorf("the bubble starts at %v, want %v", start, want)
		}
		time.Sleep(day)
		if got := time.Since(start); got != day {
			t.Errorf("slept for %v, want %v", got, day)
		}
	})
	if got := time.Since(outside); got >= day {
		t.Errorf("%v passed outside the bubble, want less than %v", got, day)
	}
}

func TestBubbleFiresTimersOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ticker := time.NewTicker(2 * time.Second)
		defer ticker.Stop()
		timer := time.NewTimer(time.Second)
		timer.Reset(3 * time.Second)
		called := make(chan time.Time, 1)
		time.AfterFunc(5*time.Second, func() { called <- time.Now() })

		expect := func(event string, fired <-chan time.Time, want time.Duration) {
			t.Helper()
			if got := (<-fired).Sub(start); got != want {
				t.Errorf("%s came after %v, want %v", event, got, want)
			}
		}
		expect("the first tick", ticker.C, 2*time.Second)
		expect("the timer", timer.C, 3*time.Second)
		expect("the second tick", ticker.C, 4*time.Second)
		expect("the callback", called, 5*time.Second)
	})
}

func TestBubbleEndsContextAtDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		time.Sleep(time.Minute - time.Nanosecond)
		synctest.Wait()
		if err := ctx.Err(); err != nil {
			t.Errorf("the context ended before its deadline: %v", err)
		}

		time.Sleep(time.Nanosecond)
		synctest.Wait()
		if err := ctx.Err(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Err returned %v at the deadline, want %v", err, context.DeadlineExceeded)
		}
	})
}

func TestBubbleTimesOutReadFromPipe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer client.Close()
		go func() {
			defer server.Close()
			time.Sleep(10 * time.Second)
			if _, err := io.WriteString(server, "late"); err != nil {
				t.Error(err)
			}
		}()

		client.SetReadDeadline(time.Now().Add(5 * time.Second))
		if _, err := io.ReadAll(client); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("the first read returned %v, want %v", err, os.ErrDeadlineExceeded)
		}

		client.SetReadDeadline(time.Time{})
		got, err := io.ReadAll(client)
		if err != nil || string(got) != "late" {
			t.Errorf("the second read returned %q, %v; want %q", got, err, "late")
		}
	})
}
