package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"time"
)

const (
	lowRate   = 15   // requests per second while the traces are taken
	load      = 0.7  // the share of the predicted saturation rate at which the latency is compared
	overload  = 1.4  // the share at which the search for the real saturation rate begins
	tolerance = 0.25 // relative to the measured value

	tracingPeriod    = 45 * time.Second
	latencyPeriod    = 45 * time.Second
	saturationPeriod = 15 * time.Second
)

func main() {
	var p predictor
	flag.StringVar(&p.lightcone, "lightcone", "lightcone", "the lightcone command")
	flag.StringVar(&p.dir, "out", "out/real-services", "folder for the traces, the scenario and the report")
	flag.Parse()
	if err := experiment(p); err != nil {
		fmt.Fprintln(os.Stderr, "realservices:", err)
		os.Exit(1)
	}
}

func experiment(p predictor) error {
	_, err := exec.LookPath(p.lightcone) // fail before the traces are taken, not after
	if err = errors.Join(err, os.MkdirAll(p.dir, 0o755)); err != nil {
		return err
	}
	fmt.Printf("Tracing %d requests/s for %v.\n", lowRate, tracingPeriod)
	spans, err := withShop(func(url string) error {
		_, err := offer(context.Background(), url, lowRate, tracingPeriod)
		return err
	})
	if err != nil {
		return err
	}
	predicted, err := p.predict(spans, fmt.Sprintf("web=%d,catalog=%d,store=%d", webWorkers, catalogWorkers, storeWorkers))
	if err != nil {
		return err
	}
	fmt.Printf("\nPredicted: saturation at %.1f requests/s; at %.1f requests/s, p50 %.1f ms and p99 %.1f ms.\n",
		predicted.saturation, predicted.rate, predicted.p50, predicted.p99)

	fmt.Printf("Measuring the latency for %v, and the throughput under overload for %v.\n", latencyPeriod, saturationPeriod)
	var measured latency
	var saturation float64
	_, err = withShop(func(url string) (err error) {
		if measured, err = measureLatency(url, predicted.rate, latencyPeriod); err == nil {
			saturation, err = measureSaturation(url, overload*predicted.saturation, saturationPeriod)
		}
		return err
	})
	if err != nil {
		return err
	}
	fmt.Printf("\n%-18s %10s %10s %8s\n", "", "predicted", "measured", "error")
	err = errors.Join(compare("saturation (1/s)", predicted.saturation, saturation), compare("p50 (ms)", predicted.p50, measured.p50))
	printRow("p99 (ms)", predicted.p99, measured.p99)
	return err
}

// withShop runs the services while drive sends requests to the URL, and returns their spans.
func withShop(drive func(url string) error) (spans []byte, err error) {
	c, err := startCollector()
	if err != nil {
		return nil, err
	}
	s := startShop(c)
	driveErr := drive(s.web.URL + "/page")
	s.close()
	spans, err = c.close()
	return spans, errors.Join(driveErr, err)
}

// compare prints a row, and returns an error if the prediction is outside the tolerance.
func compare(name string, predicted, measured float64) error {
	printRow(name, predicted, measured)
	if math.Abs(predicted-measured) > tolerance*measured {
		return fmt.Errorf("%s: predicted %.1f, want within %.0f %% of the measured %.1f", name, predicted, 100*tolerance, measured)
	}
	return nil
}

func printRow(name string, predicted, measured float64) {
	fmt.Printf("%-18s %10.1f %10.1f %+6.1f %%\n", name, predicted, measured, 100*(predicted/measured-1))
}
