package clustertest

import (
	"context"
	"flag"
	"fmt"
	"sync"
	"testing"

	"lightcone/internal/host/build"
	"lightcone/internal/host/retest"
	"lightcone/internal/search"
	"lightcone/internal/search/pool"
)

// coverBinary is workerBinary with the coverage counters of the running test.
var coverBinary = sync.OnceValues(func() (*build.Binary, error) {
	flags, err := retest.CoverFlags()
	if err != nil {
		return nil, err
	}
	return buildWorker(build.Request{Flags: flags})
})

// measureCoverage adds what the nodes execute to the coverage of the test, if go test measures that. It runs the seeds once more,
// because atomic counters are switch points, and a seed must give the same verdict with and without -cover.
func (s *suite) measureCoverage(seeds search.Seeds) error {
	dir := flag.Lookup("test.gocoverdir").Value.String()
	if testing.CoverMode() == "" || dir == "" {
		return nil
	}
	binary, err := coverBinary()
	if err != nil {
		return fmt.Errorf("cannot measure the coverage of the nodes: %w", err)
	}
	counting := s.launcher
	counting.binary = binary.Path
	counting.coverDir = dir
	all := func(yield func(uint64) bool) {
		for seed := seeds.First; seed <= seeds.Last && seed-seeds.First < maxCoveredSeeds && yield(seed); seed++ {
		}
	}
	for range pool.InOrder(0, all, func(seed uint64) *outcome { return counting.launch(context.Background(), s.job(seed)) }) {
	}
	return nil
}

// maxCoveredSeeds bounds the time that the workers spend reading each other's counters when they exit.
const maxCoveredSeeds = 100
