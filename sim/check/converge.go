package check

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
)

// Difference is a key for which replicas hold different values.
type Difference struct {
	Key  string
	Held []string // per replica: the quoted value, or "none"
}

// Differences returns the keys on which replicas differ, in sorted order.
func Differences(replicas []Replica) []Difference {
	var keys []string
	for _, r := range replicas {
		for k := range r.State { //det:ok sorted below
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	var all []Difference
	for _, k := range slices.Compact(keys) {
		d := Difference{Key: k}
		same := true
		for _, r := range replicas {
			v, ok := r.State[k]
			d.Held = append(d.Held, Result{Value: v, Found: ok}.read())
			same = same && d.Held[0] == d.Held[len(d.Held)-1]
		}
		if !same {
			all = append(all, d)
		}
	}
	return all
}

// Convergence checks that all of Options.Replicas are equal, as they must be once they have had time to synchronize. If
// some may still lag (Options.Unsettled), only replicas at the same log position must be equal, and other differences
// give Undecided.
func Convergence(_ History, o Options) Report {
	r := Report{Name: "convergence"}
	if len(o.Replicas) == 0 {
		r.Detail = "the states of the replicas are not known"
		return r
	}
	diffs := Differences(o.Replicas)
	if len(diffs) == 0 {
		r.Verdict = Holds
		r.Detail = fmt.Sprintf("%s hold the same %s", prose.Count(len(o.Replicas), "replica"), prose.Count(len(o.Replicas[0].State), "key"))
		if len(o.Replicas) == 1 {
			r.Detail = "there is only one replica, so there is nothing to compare"
		}
		return r
	}
	if o.Unsettled == "" {
		return r.apart(o.Replicas, diffs, "")
	}
	for _, level := range o.level() {
		if diffs := Differences(level); len(diffs) > 0 {
			return r.apart(level, diffs, " at the same log position")
		}
	}
	r.Detail = fmt.Sprintf("replicas differ in %s, which is allowed: %s%s", prose.Count(len(diffs), "key"), o.standing(), o.Unsettled)
	return r
}

// apart returns the report for replicas that should be equal but differ.
func (r Report) apart(replicas []Replica, diffs []Difference, although string) Report {
	w := &Witness{}
	for _, d := range diffs[:min(len(diffs), 10)] {
		var held []string
		for i, v := range d.Held {
			held = append(held, replicas[i].Name+" "+v)
		}
		w.Story = append(w.Story, fmt.Sprintf("%s: %s", word(d.Key), strings.Join(held, ", ")))
	}
	r.Verdict, r.Witness = Violated, w
	r.Detail = fmt.Sprintf("replicas differ in %s%s: %s", prose.Count(len(diffs), "key"), although, describeDifference(replicas, diffs[0].Key))
	return r
}

// describeDifference formats the replicas' values for a key: in full if they are short, otherwise from the first
// differing byte.
func describeDifference(replicas []Replica, key string) string {
	longest, same := 0, replicas[0].State[key]
	for _, r := range replicas {
		v := r.State[key]
		longest = max(longest, len(v))
		n := 0
		for n < min(len(same), len(v)) && same[n] == v[n] {
			n++
		}
		same = same[:n]
	}
	from, place := 0, ""
	if longest > longValue {
		from, place = len(same), fmt.Sprintf(" from byte %d on", len(same))
	}
	var held []string
	for _, r := range replicas {
		v, ok := r.State[key]
		switch {
		case ok && from > 0 && len(v) == from:
			held = append(held, r.Name+" nothing more")
		case ok:
			held = append(held, r.Name+" "+Result{Value: v[from:], Found: true}.read())
		default:
			held = append(held, r.Name+" none")
		}
	}
	return brief(word(key) + place + ": " + strings.Join(held, ", "))
}

// level groups the replicas by log position.
func (o *Options) level() [][]Replica {
	var places []Place
	var all [][]Replica
	for i, p := range o.Places {
		n := slices.Index(places, p)
		if n < 0 {
			n = len(places)
			places, all = append(places, p), append(all, nil)
		}
		all[n] = append(all[n], o.Replicas[i])
	}
	return all
}

// standing names the replicas that are furthest ahead and furthest behind in the log.
func (o *Options) standing() string {
	first, last := 0, 0
	for i, p := range o.Places {
		if p.Index > o.Places[first].Index {
			first = i
		}
		if p.Index < o.Places[last].Index {
			last = i
		}
	}
	if first == last {
		return ""
	}
	return fmt.Sprintf("%s has applied %s and %s %d, and ", o.Replicas[last].Name, prose.Count(int(o.Places[last].Index), "command"), o.Replicas[first].Name, o.Places[first].Index)
}
