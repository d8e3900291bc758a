package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// warmUp is the first part of a load test, which is not measured.
const warmUp = 2 * time.Second

// sample is one successful request. Its times are measured from the start of the load test.
type sample struct{ due, ended time.Duration }

// offer sends Poisson arrivals in an open loop for the given period, and returns when all have ended. When the context
// ends, it abandons the requests in flight. Any other failure is an error.
func offer(ctx context.Context, url string, rate float64, period time.Duration) ([]sample, error) {
	var (
		requests errgroup.Group
		mu       sync.Mutex
		samples  []sample
	)
	client, start := &http.Client{Transport: newTransport()}, time.Now()
	defer client.CloseIdleConnections()
	for due := exponential(1000 / rate); due < period; due += exponential(1000 / rate) {
		time.Sleep(due - time.Since(start))
		requests.Go(func() error {
			if err := send(ctx, client, "GET", url); ctx.Err() != nil {
				return nil
			} else if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			samples = append(samples, sample{due, time.Since(start)})
			return nil
		})
	}
	err := requests.Wait()
	return samples, err
}

// latency summarizes the latencies at one load, in milliseconds.
type latency struct{ p50, p99 float64 }

// measureLatency measures from the time at which each request was due, so a late generator cannot hide a delay
// (coordinated omission).
func measureLatency(url string, rate float64, period time.Duration) (latency, error) {
	samples, err := offer(context.Background(), url, rate, warmUp+period)
	if err != nil {
		return latency{}, err
	}
	var sorted []float64
	for _, s := range samples {
		if s.due >= warmUp {
			sorted = append(sorted, 1000*(s.ended-s.due).Seconds())
		}
	}
	if len(sorted) == 0 {
		return latency{}, errors.New("no request was sent after the warm-up")
	}
	slices.Sort(sorted)
	at := func(q float64) float64 { return sorted[int(math.Ceil(q*float64(len(sorted))))-1] }
	return latency{at(0.5), at(0.99)}, nil
}

// measureSaturation returns the throughput under overload. It offers the given rate first, and doubles the rate until
// the system falls behind, so the result does not depend on that guess.
func measureSaturation(url string, rate float64, period time.Duration) (float64, error) {
	for range 4 {
		throughput, err := measureThroughput(url, rate, period)
		if err != nil || throughput < 0.9*rate {
			return throughput, err
		}
		rate *= 2
	}
	return 0, fmt.Errorf("the services are not saturated at %.0f requests per second", rate/2)
}

// measureThroughput returns the responses per second at an offered rate.
func measureThroughput(url string, rate float64, period time.Duration) (float64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), warmUp+period)
	defer cancel()
	samples, err := offer(ctx, url, rate, warmUp+period)
	samples = slices.DeleteFunc(samples, func(s sample) bool { return s.ended < warmUp })
	return float64(len(samples)) / period.Seconds(), err
}
