package formula

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"lightcone/internal/stats/queueing"
	"lightcone/models/dist"
)

// queueingFunctions returns the functions listed in the package comment. Each reads its arguments from left to right.
func queueingFunctions() map[string]any {
	all := map[string]any{}
	add := func(form string, f func(*arguments) float64) {
		name, _, _ := strings.Cut(form, "(")
		all[name] = function(form, f)
	}
	add("mean_of(time)", func(a *arguments) float64 { return dist.Mean(a.distribution()) / second })
	add("mmc_wait(rate, time, servers, [queue])", func(a *arguments) float64 { return a.mmc().Wait() })
	add("mmc_stay(rate, time, servers, [queue])", func(a *arguments) float64 { return a.mmc().Stay() })
	add("mmc_loss(rate, time, servers, [queue])", func(a *arguments) float64 { return a.mmc().Loss() })
	add("mmc_quantile(p, rate, time, servers, [queue])", func(a *arguments) float64 { p := a.number(); return a.mmc().Quantile(p) })
	add("mg1_wait(rate, time)", func(a *arguments) float64 { return a.mg1().Wait() / second })
	add("mg1_quantile(p, rate, time)", func(a *arguments) float64 { p := a.number(); return a.mg1().Quantile(p) / second })
	add("choices_stay(load, d)", func(a *arguments) float64 { return queueing.Choices{Load: a.number(), D: a.count(1)}.Stay() })
	add("ttl_hits(keys, exponent, rate, ttl)", func(a *arguments) float64 { return queueing.TTLHits(a.keys(), a.number(), a.number()) })
	add("lru_hits(keys, exponent, size)", func(a *arguments) float64 { return queueing.LRUHits(a.keys(), a.count(0)) })
	return all
}

// function wraps f so that formulas can call it. The signature in form determines the number of arguments.
func function(form string, f func(*arguments) float64) func(...any) (float64, error) {
	most := strings.Count(form, ",") + 1
	return func(values ...any) (float64, error) {
		if n := len(values); n > most || n < most-strings.Count(form, "[") {
			return 0, fmt.Errorf("a call with %d arguments of %s", n, form)
		}
		a := &arguments{left: values}
		value := f(a)
		if a.wrong != "" {
			return 0, fmt.Errorf("%s with %s", form, a.wrong)
		}
		return value, nil
	}
}

const (
	second   = 1e9 // distributions are in nanoseconds
	maxCount = 1_000_000
)

// arguments yields the arguments of a call one at a time.
type arguments struct {
	left  []any
	wrong string // describes the first invalid argument
}

func (a *arguments) next() (value any) {
	value, a.left = a.left[0], a.left[1:]
	return value
}

func (a *arguments) refuse(value any, want string) {
	a.wrong = cmp.Or(a.wrong, fmt.Sprintf("%v in place of %s", value, want))
}

func (a *arguments) number() float64 {
	switch value := a.next().(type) {
	case float64:
		return value
	case int:
		return float64(value)
	default:
		a.refuse(value, "a number")
		return 0
	}
}

func (a *arguments) count(least int) int {
	n := a.number()
	if n != math.Trunc(n) || n < float64(least) || n > maxCount {
		a.refuse(n, fmt.Sprintf("a whole number from %d to %d", least, maxCount))
		return least
	}
	return int(n)
}

func (a *arguments) distribution() dist.Dist {
	text, ok := a.left[0].(string)
	if !ok {
		return dist.Constant{Value: a.number() * second}
	}
	a.next()
	distribution, err := dist.Parse(text, dist.Durations)
	if err != nil {
		a.refuse(text, "a distribution of times")
		return dist.Constant{}
	}
	return distribution
}

func (a *arguments) mmc() queueing.MMC {
	q := queueing.MMC{Rate: a.number(), Time: dist.Mean(a.distribution()) / second, Servers: a.count(1)}
	if len(a.left) > 0 {
		q.Capacity = q.Servers + a.count(0)
	}
	return q
}

func (a *arguments) mg1() queueing.MG1 {
	return queueing.MG1{Rate: a.number() / second, Time: a.distribution()}
}

func (a *arguments) keys() []float64 { return queueing.Zipf(a.count(1), a.number()) }
