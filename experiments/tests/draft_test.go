package tests

import (
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// draws makes the random choices for a scenario.
type draws struct{ *rand.Rand }

func drawsOf(purpose string, seed uint64) draws {
	h := fnv.New64a()
	h.Write([]byte(purpose))
	return draws{rand.New(rand.NewPCG(seed, h.Sum64()))}
}

func (d draws) chance(p float64) bool { return d.Float64() < p }

func (d draws) one(of ...string) string { return of[d.IntN(len(of))] }

func (d draws) from(least, most int) int { return least + d.IntN(most-least+1) }

// span returns a random duration with two significant digits. Each order of magnitude is equally likely.
func (d draws) span(least, most time.Duration) time.Duration {
	x := float64(least) * math.Pow(float64(most)/float64(least), d.Float64())
	digit := math.Pow(10, math.Floor(math.Log10(x))-1)
	return time.Duration(math.Round(x/digit) * digit)
}

// distribution returns a random distribution of durations around a span.
func (d draws) distribution(least, most time.Duration) string {
	a, b := d.span(least, most), d.span(least, most)
	switch d.IntN(6) {
	case 0:
		return a.String()
	case 1:
		return fmt.Sprintf(`"exponential(mean=%v)"`, a)
	case 2:
		return fmt.Sprintf(`"lognormal(median=%v, sigma=%.1f)"`, a, 0.1+d.Float64())
	}
	return fmt.Sprintf(`"uniform(%v, %v)"`, min(a, b), max(a, b)+time.Microsecond)
}

// share returns a random two-digit probability no greater than most.
func (d draws) share(most float64) string { return fmt.Sprintf("%.2g", 0.001+d.Float64()*most) }

// section is a YAML mapping in a scenario.
type section struct{ keys, values []string }

func (p *section) set(key string, value any) {
	if i := slices.Index(p.keys, key); i >= 0 {
		p.values[i] = fmt.Sprint(value)
		return
	}
	p.keys, p.values = append(p.keys, key), append(p.values, fmt.Sprint(value))
}

func (p *section) get(key string) string {
	if i := slices.Index(p.keys, key); i >= 0 {
		return p.values[i]
	}
	return ""
}

func (p *section) drop(keys ...string) {
	for _, key := range keys {
		if i := slices.Index(p.keys, key); i >= 0 {
			p.keys, p.values = slices.Delete(p.keys, i, i+1), slices.Delete(p.values, i, i+1)
		}
	}
}

func (p *section) String() string {
	pairs := make([]string, len(p.keys))
	for i, key := range p.keys {
		pairs[i] = key + ": " + p.values[i]
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// draft is a scenario under construction.
type draft struct {
	protocol  string
	nodes     int
	duration  time.Duration
	regions   []string
	params    section
	network   section
	clocks    section
	disk      section
	clients   section
	workload  section
	domains   section
	budget    section
	processor section
	faults    []section
	checks    []string // nil: the scenario's default
}

// without removes the faults of the given kinds.
func (s *draft) without(kinds ...string) {
	s.faults = slices.DeleteFunc(s.faults, func(f section) bool { return slices.Contains(kinds, f.get("kind")) })
}

// lastFault returns the latest fixed time of any fault.
func (s *draft) lastFault() (last time.Duration) {
	for _, f := range s.faults {
		if at, err := time.ParseDuration(f.get("at")); err == nil {
			last = max(last, at)
		}
	}
	return last
}

// String formats the scenario as a file that a user could have written.
func (s *draft) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "protocol: %s\nnodes: %d\nduration: %v\n", s.protocol, s.nodes, s.duration)
	if s.regions != nil {
		fmt.Fprintf(&b, "regions: [%s]\n", strings.Join(s.regions, ", "))
	}
	if s.clients.keys != nil {
		s.clients.set("workload", s.workload.String())
	}
	for _, p := range []struct {
		name    string
		section section
	}{{"params", s.params}, {"network", s.network}, {"clocks", s.clocks}, {"disk", s.disk}, {"processor", s.processor},
		{"clients", s.clients}, {"domains", s.domains}, {"budget", s.budget}} {
		if p.section.keys != nil {
			fmt.Fprintf(&b, "%s: %v\n", p.name, &p.section)
		}
	}
	if len(s.faults) > 0 {
		b.WriteString("faults:\n")
	}
	for i := range s.faults {
		fmt.Fprintf(&b, "  - %v\n", &s.faults[i])
	}
	if s.checks != nil {
		fmt.Fprintf(&b, "checks:\n")
	}
	for _, name := range s.checks {
		fmt.Fprintf(&b, "  - %q\n", name)
	}
	return b.String()
}
