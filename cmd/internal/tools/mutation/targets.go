package main

import (
	"cmp"
	"go/build"
	"path/filepath"
	"regexp"
	"slices"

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

// draw returns n different mutants, or fewer if the package has no more, in the order of their places.
func (t target) draw(seed uint64, n int) ([]mutant, error) {
	pkg, err := build.ImportDir(t.dir, 0)
	if err != nil {
		return nil, err
	}
	var ofSafety, others []mutant
	for _, name := range pkg.GoFiles {
		if notAlgorithm.MatchString(name) {
			continue
		}
		all, err := mutantsOf(filepath.Join(t.dir, name))
		if err != nil {
			return nil, err
		}
		if t.safety.MatchString(name) {
			ofSafety = append(ofSafety, all...)
		} else {
			others = append(others, all...)
		}
	}
	r := sim.NewRand(seed, sim.ForStudy)
	drawn := sample(&r, ofSafety, n*safetyPercent/100)
	drawn = append(drawn, sample(&r, others, n-len(drawn))...)
	slices.SortStableFunc(drawn, func(a, b mutant) int { return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.start, b.start)) })
	return drawn, nil
}

// sample returns n of the mutants, or all if there are fewer.
func sample(r *sim.Rand, all []mutant, n int) (drawn []mutant) {
	for _, i := range r.Perm(len(all))[:min(n, len(all))] {
		drawn = append(drawn, all[i])
	}
	return drawn
}
