package huntplan

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/release"
	"lightcone/internal/sweep/batch"
)

// Format is the value of the format field in the plan of a hunt.
const Format = "lightcone hunt plan 1"

// releases lists the versions whose plans can be run and merged.
var releases = release.Since("0.4.0")

// MaxSeeds is the largest number of seeds in a plan.
const MaxSeeds = 1_000_000_000_000

// maxBlocks bounds the number of blocks, since a batch keeps all of their records in memory.
const maxBlocks = 1_000_000

// Plan describes a hunt in one file. Exactly one of Scenario and Test is set.
type Plan struct {
	Format  string `json:"format"`
	Version string `json:"version"`
	Key     string `json:"key"` // a hash of everything that determines the runs
	First   uint64 `json:"first"`
	Last    uint64 `json:"last"`
	Block   uint64 `json:"block"` // seeds per block; the last block may have fewer

	Scenario *Scenario `json:"scenario,omitempty"`
	Test     *Test     `json:"test,omitempty"`
}

// Seeds is a range of seeds, inclusive.
type Seeds struct{ First, Last uint64 }

// Count returns the number of seeds.
func (s Seeds) Count() uint64 { return s.Last - s.First + 1 }

func (s Seeds) String() string { return fmt.Sprintf("%d..%d", s.First, s.Last) }

// Recorder runs a range of seeds on one core, and returns their record: one line that depends only on the plan and the
// seeds. It stops early if the context is canceled.
type Recorder func(context.Context, Seeds) ([]byte, error)

// complete fills in the fields that plans of both kinds have.
func (p *Plan) complete(seeds Seeds, block uint64) *Plan {
	p.Format = Format
	p.Version = scenario.Version
	p.First = seeds.First
	p.Last = seeds.Last
	p.Block = max(block, (seeds.Count()-1)/maxBlocks+1)
	p.Key = p.hash()
	return p
}

func (p *Plan) hash() string {
	keyed := *p
	keyed.Key = ""
	if p.Test != nil {
		test := *p.Test
		test.Dir = "" // each machine may have the sources elsewhere, or not at all
		keyed.Test = &test
	}
	return shortHash(keyed.JSON())
}

func shortHash(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:16])
}

// JSON returns the contents of the plan file.
func (p *Plan) JSON() []byte { return result.Indented(p) }

// Is reports whether a file claims to be the plan of a hunt, even if the rest of it is damaged.
func Is(data []byte) bool {
	head := data[:min(len(data), 100)]
	if bytes.Contains(head, []byte(`"`+Format+`"`)) {
		return true
	}
	var p struct{ Format string }
	return json.Unmarshal(data, &p) == nil && p.Format == Format
}

// Read parses a plan strictly. name is the file name used in errors.
func Read(name string, data []byte) (*Plan, error) {
	const fix = "want a file as written by lightcone plan"
	p := &Plan{}
	d := json.NewDecoder(bytes.NewReader(document.Decoded(data)))
	d.DisallowUnknownFields()
	err := d.Decode(p)
	switch {
	case p.Version != "" && !slices.Contains(releases, p.Version):
		return nil, fmt.Errorf("lightcone: %s is from version %s, want %s, since another version may produce different runs",
			name, p.Version, scenario.Version)
	case err != nil:
		return nil, fmt.Errorf("lightcone: %s cannot be read (%w), %s", name, err, fix)
	case d.More():
		return nil, fmt.Errorf("lightcone: %s has text after the plan, %s", name, fix)
	case p.Key != p.hash() || !p.valid():
		return nil, fmt.Errorf("lightcone: %s no longer matches its key, %s", name, fix)
	}
	return p, nil
}

func (p *Plan) valid() bool {
	oneSubject := (p.Scenario == nil) != (p.Test == nil)
	return oneSubject && p.First <= p.Last && p.Block > 0 && (p.Last-p.First)/p.Block < maxBlocks
}

// Name returns the name of the scenario, or of the test's package.
func (p *Plan) Name() string {
	if p.Test != nil {
		return p.Test.name()
	}
	return p.Scenario.Name
}

// Seeds returns all seeds of the hunt.
func (p *Plan) Seeds() Seeds { return Seeds{p.First, p.Last} }

// Blocks returns the number of blocks.
func (p *Plan) Blocks() int { return int((p.Last-p.First)/p.Block) + 1 }

// block returns the seeds of the block with an index.
func (p *Plan) block(index int) Seeds {
	first := p.First + uint64(index)*p.Block
	return Seeds{first, first + min(p.Block-1, p.Last-first)}
}

// About describes the inputs of the key for people, with one line for each.
func (p *Plan) About() []string {
	lines := []string{"version " + p.Version, fmt.Sprintf("hunt of seeds %v in blocks of %d", p.Seeds(), p.Block)}
	if p.Test != nil {
		return append(lines, p.Test.about()...)
	}
	return append(lines, p.Scenario.about()...)
}

// quoted lists words on one line, whatever they contain.
func quoted(words []string) string {
	if len(words) == 0 {
		return "none"
	}
	return strings.Trim(fmt.Sprintf("%q", words), "[]")
}

// Task returns the hunt as a batch with one point, whose replications are the blocks. Canceling the context abandons
// the blocks in flight.
func (p *Plan) Task(ctx context.Context, record Recorder) batch.Task {
	return batch.Task{
		Key:    p.Key,
		About:  p.About(),
		Points: 1,
		Need:   func(int, [][]byte) int { return p.Blocks() },
		Run: func(j batch.Job) ([]byte, error) {
			seeds := p.block(j.Replication)
			line, err := record(ctx, seeds)
			if ctx.Err() != nil { // the block is incomplete, or the signal made one of its runs fail
				return nil, ctx.Err()
			}
			if err != nil {
				return nil, fmt.Errorf("seeds %v: %w", seeds, err)
			}
			return line, nil
		},
	}
}

// Records reads the shards in a directory, and returns the record of each block in order.
func (p *Plan) Records(dir string) ([][]byte, error) {
	records, err := batch.Merge(dir, p.Task(context.Background(), nil)) // merging runs no block
	if err != nil {
		return nil, err
	}
	return records[0], nil
}
