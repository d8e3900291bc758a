package main

import (
	"cmp"
	"go/build"
	"path/filepath"
	"regexp"
	"slices"

	"lightcone/internal/mutate"
	"lightcone/sim"
)

// A target is a package to mutate.
type target struct {
	dir     string
	percent int            // its share of the mutants
	safety  *regexp.Regexp // matches the names of the files that hold its safety rules
}

var targets = []target{
	{"sim", 20, regexp.MustCompile(`^(disk|network|node|timer|step|fault_pause|fingerprint_node|property)`)},
	{"protocols/raft", 30, regexp.MustCompile(`^(raft|commitment|election|log|membership|read|replication_(follower|leader)|snapshot|storage)`)},
	{"protocols/primarybackup", 30, regexp.MustCompile(`^(backup\.|lease|log|primary(_membership|_strict)?\.|read|replica|snapshot|storage|view)`)},
	{"protocols/quorum", 20, regexp.MustCompile(`^(abd\.|calls|dynamo(_coordinator|_tombstones)?\.|quorum|replica|version)`)},
}

// safetyPercent is the share of a package's mutants that come from the files with its safety rules.
const safetyPercent = 80

// notAlgorithm matches the files that plant bugs, or that configure, describe, measure or check the algorithm.
var notAlgorithm = regexp.MustCompile(`^(bugs|declare|format|inspect|measure|check|doc|config)|_(config|format)\.go$`)

// draw returns n different mutants, or fewer if the package has no more, in the order of their places. It also returns the
// files that it has drawn from.
func (t target) draw(seed uint64, n int) (sources []*mutate.Source, drawn []*mutate.Mutant, _ error) {
	pkg, err := build.ImportDir(t.dir, 0)
	if err != nil {
		return nil, nil, err
	}
	var ofSafety, others []*mutate.Mutant
	for _, name := range pkg.GoFiles {
		if notAlgorithm.MatchString(name) {
			continue
		}
		source, err := mutate.Parse(filepath.Join(t.dir, name))
		if err != nil {
			return nil, nil, err
		}
		sources = append(sources, source)
		all := source.Mutants()
		if t.safety.MatchString(name) {
			ofSafety = append(ofSafety, all...)
		} else {
			others = append(others, all...)
		}
	}
	r := sim.NewRand(seed, sim.ForStudy)
	drawn = sample(&r, ofSafety, n*safetyPercent/100)
	drawn = append(drawn, sample(&r, others, n-len(drawn))...)
	slices.SortStableFunc(drawn, func(a, b *mutate.Mutant) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Offset, b.Offset))
	})
	return sources, drawn, nil
}

// sample returns n of the mutants, or all if there are fewer.
func sample(r *sim.Rand, all []*mutate.Mutant, n int) (drawn []*mutate.Mutant) {
	for _, i := range r.Perm(len(all))[:min(n, len(all))] {
		drawn = append(drawn, all[i])
	}
	return drawn
}
