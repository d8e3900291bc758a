package stress

import (
	"fmt"
	"time"

	"lightcone/internal/draw/runreport"
)

// Kind is what a Case does to the system.
type Kind string

// The kinds of cases.
const (
	Baseline Kind = "baseline"
	Dead     Kind = "dead"     // all instances of a service crash
	OneDead  Kind = "one dead" // the first of several instances crashes
	Slow     Kind = "slow"
	Load     Kind = "load"
)

// Case is one experiment: the baseline with one fault, or with a higher load.
type Case struct {
	Kind      Kind     `json:"kind"`
	Service   string   `json:"service,omitempty"`
	Instances int      `json:"instances,omitempty"` // of the service
	Factor    float64  `json:"factor,omitempty"`    // of the slowdown or the load
	Sets      []string `json:"set,omitempty"`       // the overrides of the baseline scenario

	delay    time.Duration // for a slow service with no time of its own: the delay of its responses
	from, to time.Duration // when the fault or the load is applied
}

// String describes a case, as in "db 10x slower".
func (c *Case) String() string {
	switch name := oneLine(c.Service); {
	case c.Kind == Dead:
		return name + " dead"
	case c.Kind == OneDead:
		return fmt.Sprintf("%s 1 of %d dead", name, c.Instances)
	case c.Kind == Slow && c.delay > 0:
		return name + " " + runreport.Brief(c.delay) + " slower"
	case c.Kind == Slow:
		return name + " " + digits(c.Factor, 6) + "x slower"
	case c.Kind == Load:
		return digits(c.Factor, 3) + "x load"
	}
	return string(c.Kind)
}
