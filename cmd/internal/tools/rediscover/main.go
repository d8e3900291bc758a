// Command rediscover measures how much CPU time a hunt needs to find known bugs in real Go code. It needs Linux, and runs
// from the repository's root. make rediscover and make search-gain call it, and docs/evidence/bugs-found.md has their results.
//
//	go run ./cmd/internal/tools/rediscover -bugs etcd-14370 -fixed
//	go run ./cmd/internal/tools/rediscover -bugs planted -repeat 5 -without nothing,variations,failpoints
//	go run ./cmd/internal/tools/rediscover -bugs 'etcd-(14370|14685)' -count v3.5.4 -without nothing,variations
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/pool"
)

var (
	bugsFlag    = flag.String("bugs", ".", "a regular expression for the names of the bugs to hunt")
	withoutFlag = flag.String("without", nothing, "hunt once without each of these techniques, and compare the others with the first")
	repeatFlag  = flag.Int("repeat", 1, "the number of hunts of each kind, with different seeds")
	firstFlag   = flag.Uint64("first", 1, "the first seed")
	limitFlag   = flag.Duration("limit", 20*time.Minute, "the CPU time after which a hunt gives up")
	fixedFlag   = flag.Bool("fixed", false, "also hunt the fixed version for three times the cost of each find")
	countFlag   = flag.String("count", "", "hunt this release of etcd or NATS for the whole limit, and count the finds of each bug")
	verboseFlag = flag.Bool("v", false, "print the other failures too")
)

// nothing stands for the hunt with all techniques.
const nothing = "nothing"

// seedsApart is the distance between the first seeds of two repetitions.
const seedsApart = 1_000_000

// shortestCheck is the least CPU time for which a fixed version is hunted, so that a lucky find is checked too.
const shortestCheck = 30 * time.Second

func main() {
	log.SetFlags(0)
	log.SetPrefix("rediscover: ")
	if request := os.Getenv(scenarioVariable); request != "" {
		if err := huntScenario(request); err != nil {
			log.Fatal(err)
		}
		return
	}
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

// attempt is one hunt.
type attempt struct {
	bug     *bug
	without string
	first   uint64 // seed
}

// result is the outcome of an attempt.
type result struct {
	attempt
	bad   outcome
	fixed *outcome // nil if the fixed version was not hunted
	err   error
}

func run() error {
	selected, variants, err := readFlags()
	if err != nil {
		return err
	}
	if *countFlag != "" {
		return compareCounts(selected, variants)
	}
	builds, err := os.MkdirTemp("", "rediscover")
	if err != nil {
		return err
	}
	defer os.RemoveAll(builds)
	b := &builder{dir: builds}

	var attempts []attempt
	for _, bug := range selected {
		for _, without := range variants {
			for i := range uint64(*repeatFlag) {
				attempts = append(attempts, attempt{bug, without, *firstFlag + i*seedsApart})
			}
		}
	}
	var results []result
	var errs []error
	for r := range pool.InOrder(0, slices.Values(attempts), b.measure) {
		if r.err != nil {
			return fmt.Errorf("%s: %w", r.bug.name, r.err)
		}
		fmt.Println(r)
		results = append(results, r)
		errs = append(errs, r.check())
	}
	if len(variants) > 1 || *repeatFlag > 1 {
		fmt.Print("\n", summary(results, selected, variants))
	}
	return errors.Join(errs...)
}

// check returns an error if a hunt has found a bug where there is none. A miss is only a result.
func (r result) check() error {
	switch {
	case r.fixed != nil && r.fixed.found():
		return fmt.Errorf("%s: the fixed version has the symptom too", r.bug.name)
	case strings.HasPrefix(r.bug.name, falseAlarm) && r.bad.found():
		return fmt.Errorf("%s: correct code has failed", r.bug.name)
	}
	return nil
}

func readFlags() (selected []*bug, variants []string, err error) {
	names, err := regexp.Compile(*bugsFlag)
	if err != nil {
		return nil, nil, fmt.Errorf("-bugs: %w", err)
	}
	var all []string
	for _, bug := range knownBugs() {
		all = append(all, bug.name)
		if names.MatchString(bug.name) {
			selected = append(selected, &bug)
		}
	}
	var errs []error
	if selected == nil {
		errs = append(errs, fmt.Errorf("-bugs is %q, want a match for one of %s", *bugsFlag, strings.Join(all, ", ")))
	}
	variants = strings.Split(*withoutFlag, ",")
	for _, name := range variants {
		if name != nothing && !slices.Contains(search.Techniques(), search.Technique(name)) {
			errs = append(errs, fmt.Errorf("-without has %q, want %s or one of %q", name, nothing, search.Techniques()))
		}
	}
	if *repeatFlag < 1 || *limitFlag <= 0 {
		errs = append(errs, errors.New("-repeat and -limit must be positive"))
	}
	if *countFlag != "" && (*repeatFlag > 1 || *fixedFlag || *verboseFlag) {
		errs = append(errs, errors.New("-count works without -repeat, -fixed and -v"))
	}
	return selected, variants, errors.Join(errs...)
}

// measure hunts a bug, and then its fix if that is asked for.
func (b *builder) measure(a attempt) result {
	r := result{attempt: a}
	r.bad, r.err = b.hunt(a, a.bug.bad, *limitFlag)
	if r.err != nil || !*fixedFlag || !r.bad.found() || a.bug.fixed == "" {
		return r
	}
	r.fixed = &outcome{}
	*r.fixed, r.err = b.hunt(a, a.bug.fixed, max(3*r.bad.cpu, shortestCheck))
	return r
}

func (b *builder) hunt(a attempt, version string, limit time.Duration) (outcome, error) {
	cmd, err := a.bug.subject.command(b, a, version)
	if err != nil {
		return outcome{}, err
	}
	// With one worker, no CPU time goes to the seeds after the one that fails.
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1", search.WithoutVariable+"="+a.without)
	return watch(cmd, regexp.MustCompile(a.bug.symptom), limit)
}
