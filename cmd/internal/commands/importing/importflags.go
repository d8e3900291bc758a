package importing

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/services/infer"
	"lightcone/internal/services/model"
)

// importFlags holds the flags of the import command.
type importFlags struct {
	out                          string
	workers, instances, timeouts []string
	fallbacks, retries, health   []string
	sampling, rate               string
	endpoints                    int
	seed                         uint64
	force, json, verbose         bool
}

func (f *importFlags) flags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "out", "o", scenario.Declared, "file for the scenario; - prints it, and sends the report to stderr")
	flags.BoolVar(&f.force, "force", false, "replace the file if it exists")
	flags.StringArrayVar(&f.workers, "workers", nil, "workers per instance: 8 for every service, or db=4 for one (repeatable; default: enough that no request waits)")
	flags.StringArrayVar(&f.instances, "instances", nil, "instances: 3 for every service, or web=3 for one (repeatable; default: the number of hosts in the traces)")
	flags.StringArrayVar(&f.timeouts, "timeout", nil, "timeout: 2s for the clients, db=100ms for the calls to a service, web:db=100ms for one caller's, or none (repeatable; default: what the traces show, or else assumed none)")
	flags.StringArrayVar(&f.fallbacks, "fallback", nil, "whether a request survives a failed call: no for all calls, ads=yes for the calls to a service, or web:ads=yes (repeatable; default: what failed calls show, or else assumed no)")
	flags.StringArrayVar(&f.retries, "retries", nil, "retries of a failed call: 0 for all calls, db=2 for the calls to a service, web:db=2, or clients=1 (repeatable; default: what failed calls show, or else assumed 0)")
	flags.StringArrayVar(&f.health, "health-checks", nil, "interval of health checks: 5s or none for every service, or web=5s for one (repeatable; default: assumed none)")
	flags.StringVar(&f.sampling, "sampling", "", "share of requests that were traced, such as 1% (default: what the spans say, or else all)")
	flags.StringVar(&f.rate, "rate", "", "entry requests per second, such as 200/s (default: the rate in the traces)")
	flags.IntVar(&f.endpoints, "endpoints", infer.DefaultEndpoints, "most endpoints per service; the rarest are merged")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the run that is compared with the traces")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print every entry point")
	flags.BoolVar(&f.json, "json", false, "print the report as JSON")
}

// options parses the flags, and reports all that are invalid.
func (f *importFlags) options(cmd *cobra.Command) (o infer.Options, err error) {
	var errs []error
	refuse := func(bad bool, flag, got, want string) {
		if bad && cmd.Flags().Changed(flag) {
			errs = append(errs, fmt.Errorf("lightcone: --%s is %q, want %s", flag, got, want))
		}
	}
	upTo := func(most int64) func(string) (int, bool) {
		return func(text string) (int, bool) {
			n, err := amount.Whole(text)
			return int(n), err == nil && n >= 1 && n <= most
		}
	}
	var bad string
	o.Workers, bad = perService(f.workers, upTo(1e6))
	refuse(o.Workers == nil, "workers", bad, "a whole number from 1 to 1000000, such as 8 or db=4")
	o.Instances, bad = perService(f.instances, upTo(services.MaxInstances))
	refuse(o.Instances == nil, "instances", bad, fmt.Sprintf("a whole number from 1 to %d, such as 3 or web=3", services.MaxInstances))
	o.Timeouts, bad = perService(f.timeouts, durationOrNone)
	refuse(o.Timeouts == nil, "timeout", bad, "a duration of more than 0s and at most 24h, or none, such as 2s or db=100ms")
	o.HealthChecks, bad = perService(f.health, func(text string) (time.Duration, bool) {
		d, ok := durationOrNone(text)
		return d, ok && (d == 0 || d >= time.Millisecond)
	})
	refuse(o.HealthChecks == nil, "health-checks", bad, "an interval from 1ms to 24h, or none, such as 5s or web=5s")
	o.Fallbacks, bad = perService(f.fallbacks, func(text string) (bool, bool) {
		yes := says(text, "yes", "true", "partial")
		return yes, yes || says(text, "no", "false", "none")
	})
	refuse(o.Fallbacks == nil, "fallback", bad, "yes or no, such as no, ads=yes or web:ads=yes")
	o.Retries, bad = perService(f.retries, func(text string) (int, bool) {
		if says(text, "0", "no", "none") {
			return 0, true
		}
		return upTo(100)(text)
	})
	refuse(o.Retries == nil, "retries", bad, "a whole number from 0 to 100, such as 0, db=2 or web:db=2")
	o.Sampling, err = amount.Share(f.sampling)
	refuse(err != nil || !(o.Sampling >= 1e-9 && o.Sampling <= 1), "sampling", f.sampling, "a share of more than 0 and at most 1, such as 1% or 0.01")
	o.Rate, err = amount.Number(strings.TrimSpace(strings.TrimSuffix(f.rate, "/s")))
	refuse(err != nil || !(o.Rate >= 1e-3 && o.Rate <= 1e9), "rate", f.rate, "requests per second from 0.001 to 1e9, such as 200/s")
	o.Endpoints = f.endpoints
	refuse(f.endpoints < 1 || f.endpoints > 1000, "endpoints", fmt.Sprint(f.endpoints), "a whole number from 1 to 1000")
	refuse(f.out == "", "out", f.out, "a file name, or - for stdout")
	return o, errors.Join(errs...)
}

// says reports whether a value is one of the words, in any case.
func says(text string, words ...string) bool {
	return slices.Contains(words, strings.ToLower(strings.TrimSpace(text)))
}

// durationOrNone parses a positive duration, or the word none, for which it returns 0.
func durationOrNone(text string) (time.Duration, bool) {
	if says(text, "none", "no") {
		return 0, true
	}
	d, err := amount.Duration(text)
	return d, err == nil && d > 0 && d <= 24*time.Hour
}

// perService parses values such as 8, db=4 and web=8,db=4. A value without a name is stored under "". If a value is
// invalid, it returns nil and that value.
func perService[T any](given []string, parse func(string) (T, bool)) (values map[string]T, bad string) {
	values = map[string]T{}
	for _, text := range given {
		items := []string{text}
		if list := strings.Split(text, ","); strings.Count(text, "=") >= len(list)-1 && strings.Contains(list[len(list)-1], "=") {
			if _, ok := parse(list[0][strings.LastIndex(list[0], "=")+1:]); ok { // otherwise the comma is part of a name
				items = list
			}
		}
		for _, item := range items {
			at := strings.LastIndex(item, "=")
			value, ok := parse(item[at+1:])
			if !ok || at == 0 {
				return nil, text
			}
			values[strings.TrimSpace(item[:max(at, 0)])] = value
		}
	}
	return values, ""
}
