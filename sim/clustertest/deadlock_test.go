//go:build linux

package clustertest_test

import (
	"context"
	"net"
	"os"
	"os/signal"
	"sync"
	"testing"
	"time"

	"lightcone/sim"
)

// withTicker returns a cluster of one server, whose ticker keeps the run going for ten seconds.
func withTicker(main func()) func(*cluster) {
	return func(c *cluster) {
		c.Duration = 10 * time.Second
		c.Node("server", does(func() {
			go everySecond(func() {})
			main()
		}))
	}
}

func everySecond(f func()) {
	for range time.Tick(time.Second) {
		f()
	}
}

// beatingServer is reachable for as long as its node runs, and so is its lock.
type beatingServer struct {
	mu    sync.Mutex
	beats int
}

func newBeatingServer() *beatingServer {
	s := &beatingServer{}
	go everySecond(func() { s.beats++ })
	return s
}

func lockTwice(mu *sync.Mutex) {
	mu.Lock()
	mu.Lock()
}

var packageLock sync.Mutex

func TestTickerHidesNoDeadlockOfLocks(t *testing.T) {
	for name, main := range map[string]func(){
		"locked twice":          func() { lockTwice(new(sync.Mutex)) },
		"in a package variable": func() { go lockTwice(&packageLock) },
		"in a server, late": func() {
			time.Sleep(8 * time.Second)
			go lockTwice(&newBeatingServer().mu)
		},
		"other locks are held": func() {
			for _, wait := range []func(){func() { select {} }, func() { time.Sleep(24 * time.Hour) }} {
				go func() {
					new(sync.Mutex).Lock()
					wait()
				}()
			}
			lockTwice(&newBeatingServer().mu)
		},
		"lock order": func() {
			var a, b sync.Mutex
			go lockBoth(&a, &b)
			lockBoth(&b, &a)
		},
		"its holder has exited": func() {
			s := newBeatingServer()
			go s.mu.Lock()
			go s.mu.Lock()
		},
		"its holder waits for the waiter": func() {
			s := newBeatingServer()
			done := make(chan bool)
			s.mu.Lock()
			go func() {
				s.mu.Lock()
				close(done)
			}()
			go must(net.Listen("tcp", ":80")).Accept()
			<-done
		},
		"requests pile up": func() {
			var mu sync.RWMutex
			mu.RLock()
			go mu.Lock()
			go everySecond(func() { go mu.RLock() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothPlaces(t, func(t *testing.T, place placer) {
				fails(t, 1, place(withTicker(main)), "^seed 1: deadlock", `goroutine on server \[sync\.`)
			})
		})
	}
}

func TestFaultAfterTheEndHidesNoDeadlock(t *testing.T) {
	fails(t, 1, func(c *cluster) {
		withTicker(func() { lockTwice(new(sync.Mutex)) })(c)
		c.Faults = schedule(at(time.Minute, sim.Crash{}))
	}, "^seed 1: deadlock")
}

func TestTickerHidesNoDeadlockOfChannels(t *testing.T) {
	for name, main := range map[string]func(){
		"each receives first": func() {
			a, b := make(chan int), make(chan int)
			go func() { b <- <-a }()
			<-b
			a <- 1
		},
		"nobody receives": func() { make(chan int) <- 1 },
		"the workers cannot send": func() {
			results := make(chan int)
			var wg sync.WaitGroup
			wg.Go(func() { results <- 1 })
			wg.Wait()
			<-results
		},
		"closed too late": func() {
			jobs := make(chan int)
			var wg sync.WaitGroup
			wg.Go(func() { drain(jobs) })
			wg.Wait()
			close(jobs)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothPlaces(t, func(t *testing.T, place placer) {
				fails(t, 1, place(withTicker(main)), "^seed 1: deadlock", `goroutine on server \[(chan|sync\.WaitGroup)`)
			})
		})
	}
}

func drain(jobs chan int) {
	for range jobs {
	}
}

func TestWaitForALockThatCanBeReleasedIsNoDeadlock(t *testing.T) {
	for name, main := range map[string]func(){
		"its holder sleeps": func() {
			var mu sync.Mutex
			mu.Lock()
			go mu.Lock()
			time.Sleep(24 * time.Hour)
		},
		"its holder waits for a sleeper": func() {
			var mu sync.Mutex
			done := make(chan bool)
			mu.Lock()
			go mu.Lock()
			time.AfterFunc(24*time.Hour, func() { close(done) })
			<-done
		},
		"a timer releases it": func() {
			var turn sync.Mutex
			for {
				turn.Lock()
				time.AfterFunc(7*time.Second, turn.Unlock)
			}
		},
		"released after a long job": func() {
			var mu sync.Mutex
			mu.Lock()
			go func() {
				time.Sleep(20 * time.Second)
				mu.Unlock()
			}()
			mu.Lock()
		},
		"released by an earlier goroutine after many steps": func() {
			go func() {
				for range 600 {
					time.Sleep(time.Second)
				}
				packageLock.Unlock()
			}()
			lockTwice(&packageLock)
		},
		"a reader has handed it on": func() {
			var mu sync.RWMutex
			mu.RLock()
			time.AfterFunc(time.Minute, mu.RUnlock)
			go mu.Lock()
		},
		"its holder waits for a socket's lock": func() {
			conn := must(net.ListenPacket("udp", ":53"))
			read := func() { _, _, _ = conn.ReadFrom(make([]byte, 1)) }
			go read()
			time.Sleep(time.Millisecond)
			var mu sync.Mutex
			mu.Lock()
			go mu.Lock()
			read()
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothPlaces(t, func(t *testing.T, place placer) { passes(t, 2, place(withTicker(main))) })
		})
	}
}

func TestIdleGoroutinesAreNoDeadlock(t *testing.T) {
	for name, main := range map[string]func(){
		"main blocks on purpose": func() { <-make(chan bool) },
		"workers have run out of work": func() {
			jobs := make(chan int)
			go drain(jobs)
			drain(jobs)
		},
		"main waits for idle workers": func() {
			jobs := make(chan int)
			var wg sync.WaitGroup
			wg.Go(func() { drain(jobs) })
			wg.Wait()
		},
		"an unrelated sender has leaked": func() {
			go func() { make(chan int) <- 1 }()
			<-make(chan bool)
		},
		"main waits for a signal": func() {
			ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
			defer stop()
			done := make(chan bool)
			go func() {
				<-ctx.Done()
				close(done)
			}()
			<-done
		},
		"a sleeper will break the cycle": func() {
			a, b := make(chan int), make(chan int)
			go func() { b <- <-a }()
			time.AfterFunc(24*time.Hour, func() { a <- 1 })
			<-b
			close(a)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothPlaces(t, func(t *testing.T, place placer) { passes(t, 2, place(withTicker(main))) })
		})
	}
}

// withFinishedClient returns a cluster whose first client returns long before the run ends.
func withFinishedClient(main func()) func(*cluster) {
	return func(c *cluster) {
		withTicker(func() {})(c)
		c.Client("early", does(main))
		c.Client("late", does(func() { time.Sleep(5 * time.Second) }))
	}
}

func TestFinishedClientNeedNotDrainItsChannels(t *testing.T) {
	inBothPlaces(t, func(t *testing.T, place placer) {
		passes(t, 1, place(withFinishedClient(func() {
			var mu sync.Mutex
			events := make(chan bool)
			publish := func() {
				mu.Lock()
				defer mu.Unlock()
				events <- true
			}
			go everySecond(publish)
			go everySecond(publish)
			<-events
		})))
	})
}

func TestFinishedClientHidesNoDeadlockOfLocks(t *testing.T) {
	fails(t, 1, withFinishedClient(func() { go lockTwice(new(sync.Mutex)) }), "^seed 1: deadlock")
}
