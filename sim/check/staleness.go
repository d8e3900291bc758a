package check

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
)

// ReadAge describes how stale a read was.
type ReadAge struct {
	Op       int           // index of the read in the history
	Versions int           // number of newer versions whose write returned before the read was invoked; 0 is fresh
	Behind   time.Duration // how long before the read's invocation the first of those writes returned, in true time
}

// Staleness describes how stale reads are, in versions (k-staleness) and in time (t-staleness). See Bailis et al.,
// Probabilistically Bounded Staleness, VLDB 2012, section 3.
//
// A read is stale if it returns a version older than one whose write returned before the read was invoked. R+W>N
// prevents this, but says nothing about reads that overlap a write. An inversion is a read that returns an older
// version than an earlier, completed read did. A history can have inversions without stale reads, and is then not
// linearizable.
type Staleness struct {
	Ages       []ReadAge // the measured reads, in history order
	Skipped    int       // number of unmeasured reads: the key has appends, deletes or a repeated value, or the value was never written
	Stale      int       // number of reads with Versions > 0
	Inversions [][2]int  // pairs of read indices; the later read of each pair returned an older version
}

// Share returns the fraction of measured reads that were stale, or 0 if there are none.
func (s *Staleness) Share() float64 {
	if len(s.Ages) == 0 {
		return 0
	}
	return float64(s.Stale) / float64(len(s.Ages))
}

// Within returns the number of reads that returned one of the k newest versions, as counted by ReadAge.Versions. Their
// fraction is the k-freshness of Bailis et al. Within(1) counts the fresh reads.
func (s *Staleness) Within(k int) int {
	n := 0
	for _, a := range s.Ages {
		if a.Versions < k {
			n++
		}
	}
	return n
}

// WithinTime returns the number of reads whose version was still the newest at most d before their invocation.
func (s *Staleness) WithinTime(d time.Duration) int {
	n := 0
	for _, a := range s.Ages {
		if a.Versions == 0 || a.Behind <= d {
			n++
		}
	}
	return n
}

// MeasureStaleness measures every read of a key whose written values are unique. An operation that returns at the
// instant a read is invoked does not precede the read, even for the same client.
//
// If versions is not nil, it gives the version order (see Options.Versions). Otherwise a version is older than another
// if its write, or a read of it, returned before the other's write was invoked. Unordered versions count as equally
// new. MeasureStaleness takes O(n log n) time.
func MeasureStaleness(h History, versions func(key string) []string) Staleness {
	var s Staleness
	p := partition(h)
	for n := range p.keys {
		k := keyAges{h: h, ops: p.of(n), s: &s, version: map[string]*version{}}
		if versions != nil {
			k.listed = versions(p.keys[n])
		}
		k.check()
	}
	slices.SortStableFunc(s.Ages, func(a, b ReadAge) int { return cmp.Compare(a.Op, b.Op) })
	slices.SortStableFunc(s.Inversions, func(a, b [2]int) int { return cmp.Or(cmp.Compare(a[1], b[1]), cmp.Compare(a[0], b[0])) })
	return s
}

// version is one written value of a key. begins is when its write was invoked, and settled is when that write, or a
// read of the value, first returned. Version a is newer than b if a.begins > b.settled. If a version list is given,
// both fields are positions in that list instead of true times.
type version struct {
	begins, settled sim.Time
}

// keyAges measures how stale the reads of one key are.
type keyAges struct {
	h       History
	ops     []int32
	listed  []string
	s       *Staleness
	version map[string]*version
	writes  []int32 // acknowledged writes, sorted by begins
	reads   []int32 // the measured reads
}

func (k *keyAges) check() {
	if k.opaque() {
		return
	}
	k.version[""] = &version{beginning, beginning} // the missing key; named never returns ""
	for _, i := range k.ops {
		if o := &k.h[i]; o.Outcome != Failed && o.sets() {
			k.version[named(o.Op.Value)] = &version{o.Invoke, o.Return}
			if o.Outcome == OK {
				k.writes = append(k.writes, i)
			}
		}
	}
	for _, i := range k.ops {
		if o := &k.h[i]; o.Op.Kind == Get && o.Outcome == OK {
			if v := k.version[o.returned()]; v != nil {
				v.settled = min(v.settled, o.Return)
				k.reads = append(k.reads, i)
			} else {
				k.s.Skipped++
			}
		}
	}
	if k.listed != nil {
		k.position()
	}
	slices.SortStableFunc(k.writes, func(a, b int32) int { return cmp.Compare(k.begins(a), k.begins(b)) })
	k.ages()
	k.inversions()
}

// opaque reports whether reads of the key cannot be matched to versions, and if so counts them as skipped.
func (k *keyAges) opaque() bool {
	open, written := false, map[string]bool{}
	for _, i := range k.ops {
		o := &k.h[i]
		open = open || o.Op.Kind == Append || o.Op.Kind == Delete
		if o.Outcome != Failed && o.sets() {
			open = open || written[o.Op.Value]
			written[o.Op.Value] = true
		}
	}
	for _, i := range k.ops {
		if o := &k.h[i]; open && o.Op.Kind == Get && o.Outcome == OK {
			k.s.Skipped++
		}
	}
	return open
}

// sets reports whether the operation sets the key to its value, or may have.
func (o *Operation) sets() bool {
	return o.Op.Kind == Put || o.Op.Kind == CompareAndSwap && (o.Outcome == Unknown || o.Result.Swapped)
}

// named returns the map key for a value. It is never "", which stands for a missing key.
func named(value string) string { return "=" + value }

func (o *Operation) returned() string {
	if !o.Result.Found {
		return ""
	}
	return named(o.Result.Value)
}

// position replaces true times with positions in the version list. Unlisted versions are neither older nor newer than
// any other.
func (k *keyAges) position() {
	for _, v := range k.version { //det:ok all are set alike
		v.begins, v.settled = beginning, sim.Never
	}
	k.version[""].settled = beginning
	for n, value := range k.listed {
		if v := k.version[named(value)]; v != nil {
			v.begins, v.settled = sim.Time(n), sim.Time(n)
		}
	}
}

// begins returns when a write was invoked or, if the store's version order is given, its position in that order.
func (k *keyAges) begins(write int32) sim.Time { return k.version[named(k.h[write].Op.Value)].begins }

// ages counts, for each read, the newer versions acknowledged before its invocation.
func (k *keyAges) ages() {
	n := len(k.writes)
	first := make([]sim.Time, n+1) // first[i] is the earliest return among writes[i:]
	first[n] = sim.Never
	for i := n - 1; i >= 0; i-- {
		first[i] = min(first[i+1], k.h[k.writes[i]].Return)
	}
	byReturn := make([]int, n)
	for i := range byReturn {
		byReturn[i] = i
	}
	slices.SortStableFunc(byReturn, func(a, b int) int { return cmp.Compare(k.h[k.writes[a]].Return, k.h[k.writes[b]].Return) })
	acknowledged, next := make(tally, n+1), 0
	for _, i := range k.reads { // in invocation order
		r := &k.h[i]
		for next < n && k.h[k.writes[byReturn[next]]].Return < r.Invoke {
			acknowledged.add(byReturn[next])
			next++
		}
		settled := k.version[r.returned()].settled
		from, _ := slices.BinarySearchFunc(k.writes, settled, func(w int32, t sim.Time) int {
			if k.begins(w) > t {
				return 1
			}
			return -1
		})
		age := ReadAge{Op: int(i), Versions: acknowledged.sum(n) - acknowledged.sum(from)}
		if age.Versions > 0 {
			age.Behind = r.Invoke.Sub(first[from])
			k.s.Stale++
		}
		k.s.Ages = append(k.s.Ages, age)
	}
}

// inversions finds the reads that returned an older version than an earlier, completed read.
func (k *keyAges) inversions() {
	byReturn := slices.Clone(k.reads)
	slices.SortStableFunc(byReturn, func(a, b int32) int { return cmp.Compare(k.h[a].Return, k.h[b].Return) })
	newest, at, next := beginning, int32(noOp), 0
	for _, i := range k.reads {
		r := &k.h[i]
		for next < len(byReturn) && k.h[byReturn[next]].Return < r.Invoke {
			if b := k.version[k.h[byReturn[next]].returned()].begins; b > newest {
				newest, at = b, byReturn[next]
			}
			next++
		}
		if at != noOp && k.version[r.returned()].settled < newest {
			k.s.Inversions = append(k.s.Inversions, [2]int{int(at), int(i)})
		}
	}
}

// tally is a Fenwick tree, with O(log n) updates and prefix sums (Fenwick, A New Data Structure for Cumulative
// Frequency Tables, 1994).
type tally []int

func (t tally) add(at int) {
	for i := at + 1; i < len(t); i += i & -i {
		t[i]++
	}
}

// sum returns the number of marks at indices below to.
func (t tally) sum(to int) (n int) {
	for i := to; i > 0; i -= i & -i {
		n += t[i]
	}
	return n
}
