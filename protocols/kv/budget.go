package kv

import (
	"errors"
	"fmt"
	"math"
)

// Budget is a retry budget: it keeps retries from multiplying the load on servers that are already overloaded (Beyer et
// al., Site Reliability Engineering, 2016, chapter 21). It is the token bucket of gRPC's retry throttling (proposal
// A6). A client starts with Max tokens, each failed attempt removes one, and each successful operation adds Ratio. With
// Max/2 tokens or fewer, the client neither retries nor hedges. The zero Budget allows everything.
type Budget struct {
	Max   int     // 1 to 1000; 0 means no budget
	Ratio float64 // 0.001 to 1000, rounded to billionths
}

const (
	whole     = 1e9 // one token; levels are integers so that fractions add up exactly
	maxTokens = 1000
	minBack   = 0.001
)

// Validate reports every problem with the budget.
func (b Budget) Validate() error {
	if b == (Budget{}) {
		return nil
	}
	var errs []error
	if b.Max < 1 || b.Max > maxTokens {
		errs = append(errs, fmt.Errorf("kv: Budget.Max is %d, want 1 to %d", b.Max, maxTokens))
	}
	if !(b.Ratio >= minBack && b.Ratio <= maxTokens) {
		errs = append(errs, fmt.Errorf("kv: Budget.Ratio is %v, want %v to %d", b.Ratio, minBack, maxTokens))
	}
	return errors.Join(errs...)
}

// Full returns the initial level of the bucket.
func (b Budget) Full() int64 { return int64(b.Max) * whole }

// Success returns the level after an operation has succeeded.
func (b Budget) Success(level int64) int64 {
	return min(level+int64(math.Round(float64(b.Ratio*whole))), b.Full())
}

// Failure returns the level after an attempt has failed.
func (b Budget) Failure(level int64) int64 { return max(level-whole, 0) }

// Allows reports whether a retry or a hedge is allowed at the given level.
func (b Budget) Allows(level int64) bool { return b.Max == 0 || level > b.Full()/2 }
