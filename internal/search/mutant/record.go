package mutant

import (
	"encoding/json"
	"math"
	"os"
	"slices"
)

// record is what a hunt has done with the original code. It is saved as JSON, which would change a string that is not valid UTF-8,
// so the values in Endings must come from describe.
type record struct {
	Digests []uint64 // one for each seed
	Acting  []byte   // for each seed, a bit for each mutant that would act in it
	Decided int      // about how many seeds the hunt needs to be more than undecided
	Fuel    int      // the most that one handler has used
	Endings endings

	PassesHarsher bool
}

// repeatedSeeds is the number of seeds that run twice, since a comparison with runs that do not repeat means nothing.
const repeatedSeeds = 32

// Record runs a whole hunt on the original code, and reports whether it has passed. Only then does it save a record.
func (c *Call) Record(h Hunt) (passed bool, err error) {
	executable, err := os.Executable()
	if err != nil {
		return false, err
	}
	mutants := c.Mutants
	report := Report{Executable: executable, Properties: h.Properties, IsPartial: h.IsPartial, Marks: make([]byte, mutants)}
	rec := record{Endings: endings{}}
	defer func() { c.control.Marks = nil }()

	c.control.Marks = report.Marks
	h.CheckKept() // the cases have passed, but they may reach code that no seed does
	c.control.Marks = make([]byte, mutants)

	for work := uint64(0); !h.IsDone(report.Runs, work); {
		seed := h.FirstSeed + uint64(report.Runs)
		clear(c.control.Marks)
		p := &probe{control: c.control, fuel: math.MaxInt}
		run, err := p.run(h, seed)
		if err != nil || run.failed() {
			return false, err
		}
		if report.Runs < repeatedSeeds && !run.IsLong {
			again, err := (&probe{control: c.control}).run(h, seed)
			if err != nil || again != run {
				return false, err
			}
		}
		acting := make([]byte, (mutants+7)/8)
		for i, mark := range c.control.Marks {
			report.Marks[i] |= mark
			if mark&Acts != 0 {
				acting[i/8] |= 1 << (i % 8)
			}
		}
		report.Runs++
		work += run.Work
		rec.Digests = append(rec.Digests, run.Digest)
		rec.Acting = append(rec.Acting, acting...)
		rec.Fuel = max(rec.Fuel, p.mostUsed)
		rec.Endings.add(p.processes)
		if rec.Decided == 0 && isPowerOfTwo(report.Runs) && !h.IsUndecided() {
			rec.Decided = report.Runs
		}
	}
	if h.IsUndecided() {
		return false, nil
	}
	if rec.Decided == 0 {
		rec.Decided = report.Runs
	}
	if h.Harsher != "" {
		by, err := h.RunHarsher(&probe{control: c.control})
		rec.PassesHarsher = err == nil && by == Catcher{}
	}
	must(rec.write(c.record))
	c.send(report)
	return true, nil
}

func isPowerOfTwo(n int) bool { return n&(n-1) == 0 }

func (r *record) write(name string) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o666)
}

func readRecord(name string) (*record, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	r := &record{}
	return r, json.Unmarshal(data, r)
}

// seedsOf returns the positions of the seeds in which a mutant acts.
func (r *record) seedsOf(mutant int) (positions []int) {
	position := 0
	for acting := range slices.Chunk(r.Acting, len(r.Acting)/len(r.Digests)) {
		if acting[mutant/8]>>(mutant%8)&1 != 0 {
			positions = append(positions, position)
		}
		position++
	}
	return positions
}

// fuel returns what one handler of a mutant may use before it counts as endless.
func (r *record) fuel() int { return max(100_000, 100*r.Fuel) }
