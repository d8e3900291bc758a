// Probe runs the command on each line of its input, and prints what it observes.
package main

import (
	"bufio"
	"context"
	crand "crypto/rand"
	"fmt"
	"iter"
	"log"
	"maps"
	"math/rand"
	rand2 "math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	start   = time.Now()
	initial = rand.Int63()
	garbage [][]byte
)

// elapsed leaves out the nanoseconds that readings of the clock take.
func elapsed() time.Duration { return time.Since(start).Round(time.Microsecond) }

var commands = map[string]func(){
	"clocks": func() { fmt.Println(start.UnixMilli(), elapsed(), time.Now().UnixMilli()) },
	"timers": func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2500*time.Millisecond)
		defer cancel()
		time.AfterFunc(1500*time.Millisecond, func() { fmt.Println("func", elapsed()) })
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for ctx.Err() == nil {
			select {
			case <-tick.C:
				fmt.Println("tick", elapsed())
			case <-ctx.Done():
				fmt.Println("done", elapsed())
			}
		}
	},
	"random": func() { fmt.Println(initial, rand.Int63(), rand2.Int64(), crand.Text(), os.Getpid()) },
	"own pid": func() {
		self, _ := os.FindProcess(os.Getpid())
		fmt.Println(self.Signal(syscall.Signal(0)), syscall.Kill(os.Getpid(), 0), syscall.Kill(-os.Getpid(), 0))
	},
	"order": order,
	"mix":   mix,
	"poll": func() {
		for elapsed() < time.Second {
		}
		fmt.Println(elapsed())
	},
	"gosched": func() { spin(func(*atomic.Bool) { runtime.Gosched() }) },
	"atomic":  func() { spin(func(b *atomic.Bool) { b.Load() }) },
	"select": func() {
		never := make(chan int)
		spin(func(*atomic.Bool) {
			select {
			case <-never:
			default:
			}
		})
	},
	"deadlock": func() {
		var mu sync.Mutex
		mu.Lock()
		mu.Lock()
	},
	"loop": func() {
		for {
		}
	},
	"flood": func() {
		for mu := new(sync.Mutex); ; mu.Unlock() {
			mu.Lock()
			fmt.Println("again")
		}
	},
	"panic": func() { fmt.Println("last"); panic("broken") },
	"fatal": func() { fmt.Println("last"); log.Fatal("broken") },
}

func main() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		if in.Text() == "return" {
			fmt.Println("last")
			return
		}
		go commands[in.Text()]()
	}
}

// spin calls f until a timer fires.
func spin(f func(*atomic.Bool)) {
	var unused atomic.Bool
	done := false // not atomic, so that f alone decides whether other goroutines can run
	time.AfterFunc(time.Second, func() { done = true })
	for !done {
		f(&unused)
	}
	fmt.Println(elapsed())
}

// order prints the order in which three goroutines ran.
func order() {
	ran := make(chan int, 3)
	for i := range 3 {
		go func() { ran <- i }()
	}
	fmt.Println(<-ran, <-ran, <-ran)
}

// mix prints what depends on the schedule, select, timer ties, map order and pools, while the collector runs.
func mix() {
	var mu sync.Mutex
	var wg sync.WaitGroup
	pool := sync.Pool{New: func() any { return new(int) }}
	a, b := make(chan int, 100), make(chan int, 100)
	byPointer, byName := map[*int]int{}, map[string]int{}
	for i := range 40 {
		wg.Go(func() {
			time.Sleep(time.Duration(rand.Intn(3)) * time.Millisecond)
			a <- i
			b <- -i
			uses := pool.Get().(*int)
			defer pool.Put(uses)
			*uses++
			mu.Lock()
			defer mu.Unlock()
			garbage = append(garbage[len(garbage)/2:], make([]byte, 300<<10))
			time.Sleep(time.Microsecond)
			byPointer[new(int)], byName[fmt.Sprint(i)] = i, *uses
			select {
			case v := <-a:
				fmt.Println(i, v)
			case v := <-b:
				fmt.Println(i, v)
			}
		})
	}
	wg.Wait()
	runtime.GC()
	next, stop := iter.Pull(maps.Keys(byName))
	defer stop()
	name, _ := next()
	fmt.Println(name, slices.Collect(maps.Values(byPointer)), slices.Collect(maps.Values(byName)))
}
