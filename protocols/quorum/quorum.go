package quorum

import (
	"errors"
	"fmt"
	"math/bits"
	"strconv"
	"strings"
)

// Set is a bit set of replica positions. Position 0 is the lowest bit.
type Set uint64

// String lists the members, as in {0 2}.
func (s Set) String() string {
	var members []string
	for rest := uint64(s); rest != 0; rest &= rest - 1 {
		members = append(members, strconv.Itoa(bits.TrailingZeros64(rest)))
	}
	return "{" + strings.Join(members, " ") + "}"
}

// Has reports whether position i is in the set.
func (s Set) Has(i int) bool { return s>>i&1 != 0 }

// With returns the set with position i added.
func (s Set) With(i int) Set { return s | 1<<i }

// firstMissing returns the first of n positions that is not in the set, or 0 if all are.
func (s Set) firstMissing(n int) int {
	for i := range n {
		if !s.Has(i) {
			return i
		}
	}
	return 0
}

// withOneMore returns the set with the first missing of n positions added. Planted bugs use it to accept a set that is
// one replica short of a quorum.
func (s Set) withOneMore(n int) Set { return s.With(s.firstMissing(n)) }

// Len returns the number of positions in the set.
func (s Set) Len() int { return bits.OnesCount64(uint64(s)) }

// firstN returns the set of positions 0 to n-1.
func firstN(n int) Set { return Set(1)<<n - 1 }

// System is a quorum system: it defines which sets of replicas suffice to read and which to write. Any superset of a
// quorum suffices. Replicas are identified by position: the server number in ABD, and the position in the key's
// preference list in Dynamo. [Weighted] has an exception.
type System interface {
	Size() int      // number of replicas, at most maxReplicas
	Read(Set) bool  // the set contains a read quorum
	Write(Set) bool // the set contains a write quorum
	Validate() error
}

// maxReplicas bounds the size of a quorum system.
const maxReplicas = 63

// Threshold is Gifford's voting with one vote each (SOSP 1979), and Dynamo's N, R and W: any R replicas suffice to read
// and any W to write. The two sets need not intersect.
type Threshold struct{ N, R, W int }

// Majority returns the threshold system whose quorums are more than half of n, so any two intersect.
func Majority(n int) Threshold { return Threshold{N: n, R: n/2 + 1, W: n/2 + 1} }

// ReadOneWriteAll returns the threshold system with the cheapest reads.
func ReadOneWriteAll(n int) Threshold { return Threshold{N: n, R: 1, W: n} }

func (t Threshold) Size() int        { return t.N }
func (t Threshold) Read(s Set) bool  { return s.Len() >= t.R }
func (t Threshold) Write(s Set) bool { return s.Len() >= t.W }
func (t Threshold) String() string {
	return fmt.Sprintf("%d of %d to read, %d to write", t.R, t.N, t.W)
}

// Validate reports thresholds that are not in 1 to N.
func (t Threshold) Validate() error {
	var errs []error
	if t.N < 1 || t.N > maxReplicas {
		errs = append(errs, fmt.Errorf("quorum: Threshold.N is %d, want 1 to %d", t.N, maxReplicas))
	}
	if t.R < 1 || t.R > t.N {
		errs = append(errs, fmt.Errorf("quorum: Threshold.R is %d, want 1 to N, which is %d", t.R, t.N))
	}
	if t.W < 1 || t.W > t.N {
		errs = append(errs, fmt.Errorf("quorum: Threshold.W is %d, want 1 to N, which is %d", t.W, t.N))
	}
	return errors.Join(errs...)
}

// Weighted is Gifford's weighted voting. Replica i has Votes[i] votes; a read needs R votes and a write needs W. R + W
// > total makes every read quorum intersect every write quorum, and 2W > total makes write quorums intersect each
// other.
//
// If every server stores every key, replica i is server i. On a larger ring, it is the server at position i of each key's
// preference list.
type Weighted struct {
	Votes []int
	R, W  int
}

// votes returns the total votes of the replicas in the set.
func (w Weighted) votes(s Set) int {
	n := 0
	for i, v := range w.Votes {
		if s.Has(i) {
			n += v
		}
	}
	return n
}

func (w Weighted) Size() int        { return len(w.Votes) }
func (w Weighted) Read(s Set) bool  { return w.votes(s) >= w.R }
func (w Weighted) Write(s Set) bool { return w.votes(s) >= w.W }
func (w Weighted) String() string {
	return fmt.Sprintf("votes %v, %d to read, %d to write", w.Votes, w.R, w.W)
}

// Validate reports votes and thresholds with which quorums may not intersect or cannot be formed.
func (w Weighted) Validate() error {
	var errs []error
	bad := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("quorum: Weighted."+format, args...))
	}
	if len(w.Votes) < 1 || len(w.Votes) > maxReplicas {
		bad("Votes has %d replicas, want 1 to %d", len(w.Votes), maxReplicas)
	}
	total := w.votes(firstN(len(w.Votes)))
	for i, v := range w.Votes {
		if v < 0 {
			bad("Votes[%d] is %d, want 0 or more", i, v)
		}
	}
	if w.R < 1 || w.R > total {
		bad("R is %d, want 1 to the total, which is %d", w.R, total)
	}
	if w.W < 1 || w.W > total {
		bad("W is %d, want 1 to the total, which is %d", w.W, total)
	}
	if w.R+w.W <= total {
		bad("R + W is %d, want more than the total, which is %d", w.R+w.W, total)
	}
	if 2*w.W <= total {
		bad("W is %d, want more than half of the total, which is %d", w.W, total)
	}
	return errors.Join(errs...)
}

// serverVotes is the System of one key range if every server stores every key. The votes then belong to the servers,
// and do not rotate with the range's preference list.
type serverVotes struct {
	Weighted
	first int // the server at position 0; the others follow around the ring
}

// servers converts positions in the preference list to server numbers.
func (v serverVotes) servers(positions Set) Set {
	wrapped := positions >> (v.Size() - v.first)
	return (positions<<v.first | wrapped) & firstN(v.Size())
}

func (v serverVotes) Read(s Set) bool  { return v.Weighted.Read(v.servers(s)) }
func (v serverVotes) Write(s Set) bool { return v.Weighted.Write(v.servers(s)) }

// Grid arranges Rows x Columns replicas row by row. A read quorum has one replica from every column; a write quorum
// also has one whole column (Cheung, Ammar, Ahamad, The Grid Protocol, TKDE 4(6), 1992).
type Grid struct{ Rows, Columns int }

func (g Grid) Size() int      { return g.Rows * g.Columns }
func (g Grid) String() string { return fmt.Sprintf("grid of %d x %d", g.Rows, g.Columns) }

// countInColumn returns how many replicas of column c are in the set.
func (g Grid) countInColumn(s Set, c int) int {
	n := 0
	for r := range g.Rows {
		if s.Has(r*g.Columns + c) {
			n++
		}
	}
	return n
}

// Read reports whether the set has a replica from every column.
func (g Grid) Read(s Set) bool {
	for c := range g.Columns {
		if g.countInColumn(s, c) == 0 {
			return false
		}
	}
	return true
}

// Write reports whether the set has a whole column, and a replica from every other column.
func (g Grid) Write(s Set) bool {
	whole := false
	for c := range g.Columns {
		whole = whole || g.countInColumn(s, c) == g.Rows
	}
	return whole && g.Read(s)
}

// Validate reports a grid without rows or columns.
func (g Grid) Validate() error {
	if g.Rows < 1 || g.Columns < 1 || g.Rows*g.Columns > maxReplicas {
		return fmt.Errorf("quorum: Grid is %d x %d, want at least 1 x 1 and at most %d replicas", g.Rows, g.Columns, maxReplicas)
	}
	return nil
}

// intersects reports whether every read quorum intersects every write quorum, and whether every two write quorums
// intersect. A Threshold, a valid Weighted and a valid Grid may have any size. Any other system must have at most 20
// replicas, because intersects tries all sets.
func intersects(q System) (readWrite, writeWrite bool) {
	if readWrite, writeWrite, ok := intersectsByFormula(q); ok {
		return readWrite, writeWrite
	}
	return intersectsByEnumeration(q)
}

// maxEnumeratedSize is the largest system whose quorums are enumerated.
const maxEnumeratedSize = 20

// canDecideIntersection reports whether intersects accepts a system. No guarantee is claimed for any other.
func canDecideIntersection(q System) bool {
	_, _, hasFormula := intersectsByFormula(q)
	return hasFormula || q.Size() <= maxEnumeratedSize
}

// intersectsByFormula is intersects for the systems of this package. ok is false for any other.
func intersectsByFormula(q System) (readWrite, writeWrite, ok bool) {
	switch q := q.(type) {
	case Threshold:
		return q.R+q.W > q.N, 2*q.W > q.N, true
	case Weighted, Grid: // Validate refuses votes that allow disjoint quorums, and a grid has none
		return true, true, q.Validate() == nil
	}
	return false, false, false
}

// intersectsByEnumeration tries all sets: two quorums are disjoint if and only if some set contains one and its
// complement contains the other.
func intersectsByEnumeration(q System) (readWrite, writeWrite bool) {
	readWrite, writeWrite = true, true
	whole := firstN(q.Size())
	for s := Set(0); s <= whole; s++ {
		if !q.Write(s) {
			continue
		}
		rest := whole &^ s
		readWrite = readWrite && !q.Read(rest)
		writeWrite = writeWrite && !q.Write(rest)
	}
	return readWrite, writeWrite
}

// Availability returns the probabilities that a read quorum and a write quorum are available, if each replica is up
// independently with probability up. The system must have at most 20 replicas.
func Availability(q System, up float64) (read, write float64) {
	n := q.Size()
	ofSize := make([]float64, n+1) // probability of one particular set of each size
	for k := range ofSize {
		// up^k * (1-up)^(n-k). The conversions rule out fused multiply-adds, which would differ between platforms.
		p := 1.0
		for i := range n {
			if i < k {
				p = float64(p * up)
			} else {
				p = float64(p * (1 - up))
			}
		}
		ofSize[k] = p
	}
	for s := Set(0); s <= firstN(n); s++ {
		p := ofSize[s.Len()]
		if q.Read(s) {
			read += p
		}
		if q.Write(s) {
			write += p
		}
	}
	return read, write
}
