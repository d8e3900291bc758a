package slow

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"lightcone/sim"
)

// profile divides the real time of one run among its handlers and properties. The time of the engine and of the observers
// belongs to none of them.
type profile struct {
	clock func() time.Duration
	costs map[code]*cost

	hasBegun bool
	began    time.Duration
	latest   time.Duration // the last reading of the clock
	handler  *cost         // of the handler that is running, or nil
}

// code identifies a handler or a property.
type code struct {
	handler sim.Kind // Init, Deliver or Timeout; 0 for a property
	name    string   // of the message's type, the tag or the property; "" stands for all of them
}

type cost struct {
	calls uint64
	took  time.Duration
}

func newProfile(clock func() time.Duration) *profile {
	return &profile{clock: clock, costs: map[code]*cost{}}
}

// attach surrounds the observers of a run, so that their time is not charged to a handler. It also wraps the properties.
func (p *profile) attach(cfg *sim.Config) {
	cfg.Observers = slices.Concat([]sim.Observer{beforeObservers{p}}, cfg.Observers, []sim.Observer{afterObservers{p}})
	cfg.Properties = slices.Clone(cfg.Properties)
	for i := range cfg.Properties {
		p.timeProperty(&cfg.Properties[i])
	}
}

func (p *profile) timeProperty(property *sim.Property) {
	c := p.costOf(code{name: property.Name})
	timed := func(check func(sim.View) error) func(sim.View) error {
		return func(v sim.View) error {
			p.charge(nil)
			c.calls++
			err := check(v)
			p.charge(c)
			return err
		}
	}
	switch fresh := property.Fresh; {
	case fresh != nil:
		property.Fresh = func() func(sim.View) error { return timed(fresh()) }
	case property.Check != nil:
		property.Check = timed(property.Check)
	}
}

func (p *profile) costOf(c code) *cost {
	if p.costs[c] == nil {
		p.costs[c] = &cost{}
	}
	return p.costs[c]
}

// charge adds the time since the last reading of the clock to a cost, unless that is nil.
func (p *profile) charge(c *cost) {
	now := p.clock()
	if !p.hasBegun {
		p.hasBegun = true
		p.began = now
	}
	if c != nil {
		c.took += now - p.latest
	}
	p.latest = now
}

// Wants declines only BadgeSet, which would make the engine call the processes for their status.
func (*profile) Wants(k sim.Kind) bool { return k != sim.BadgeSet }

// beforeObservers charges the running handler up to each event, and up to the end of its step.
type beforeObservers struct{ *profile }

func (o beforeObservers) Observe(*sim.Event) { o.charge(o.handler) }

func (o beforeObservers) Stepped(sim.View) {
	o.charge(o.handler)
	o.handler = nil
}

// afterObservers skips the time of the other observers, and notes the start of each handler.
type afterObservers struct{ *profile }

func (o afterObservers) Observe(e *sim.Event) {
	if e.Kind.Handler() {
		o.handler = o.costOf(handlerOf(e))
		o.handler.calls++
	}
	o.charge(nil)
}

func handlerOf(e *sim.Event) code {
	switch e.Kind {
	case sim.Deliver:
		return code{e.Kind, typeName(e.Value)}
	case sim.Timeout:
		return code{e.Kind, tagName(e.Value)}
	}
	return code{handler: e.Kind}
}

// tagName returns the value of a tag that is a string or a named constant. Any other value usually differs from timer to
// timer, so only its type counts.
func tagName(tag any) string {
	v := reflect.ValueOf(tag)
	isConstant := (v.CanInt() || v.CanUint()) && v.Type().PkgPath() != ""
	switch {
	case v.Kind() == reflect.String:
		return fmt.Sprintf("%q", v.String())
	case isConstant:
		return fmt.Sprintf("%T(%v)", tag, tag)
	}
	return typeName(tag)
}

func typeName(value any) string {
	if value == nil {
		return "nil"
	}
	return reflect.TypeOf(value).String()
}
