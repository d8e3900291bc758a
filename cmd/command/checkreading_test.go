package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each of these histories is easy to misread.
func TestHistoriesAreReadAsTheyWereMeant(t *testing.T) {
	const pass, violated, refused, undecided = 0, 1, 2, 4
	for line, want := range map[string]int{
		"swap-to-nil.edn":                      pass,
		"starts-at-nil.edn --initial nil":      pass,
		"swap-from-nil-and-append.edn":         pass,
		"initial-list.edn --initial 1,2":       pass,
		"initial-queue.edn --initial 1,2":      pass,
		"silent-delete.edn":                    pass,
		"no-return-times.csv":                  undecided,
		"swap-from-empty.csv":                  pass,
		"swap-from-nil.csv":                    pass,
		"swapped-0.csv":                        violated,
		"found-0.csv":                          pass,
		"lock-returns-0.csv":                   pass,
		"fail-among-results.csv":               pass,
		"timeout-among-results.csv":            pass,
		"removed-twice.csv":                    violated,
		"offer-refused.csv":                    pass,
		"unlock-refused.csv":                   pass,
		"status-404.csv":                       violated,
		"status-499.csv":                       pass,
		"unix-milliseconds.csv":                pass,
		"no-clients.csv":                       undecided,
		"sent-again.edn":                       pass,
		"own-writes.edn --model long-fork":     undecided,
		"nil-count.edn --model pn-counter":     pass,
		"keyed-set.edn --model set-full":       undecided,
		"regex.edn":                            pass,
		"a-b-a.jsonl --checks monotonic-reads": violated,

		"revisions.csv":    pass,
		"revision-500.csv": violated,
		"pending-as-a-value.csv --initial pending": violated,
		"enqueued-at-0.csv":                        undecided,
		"found-in-every-row.json":                  pass,
		"acquire-false.json":                       pass,
		"create-and-delete.json":                   pass,
		"ok-and-yes.csv":                           pass,
		"fencing-token.csv":                        pass,
		"zero-and-not-found.json":                  violated,
		"response-503.csv":                         pass,
		"error-not-found.edn":                      violated,
		"error-in-a-map.json":                      refused,
		"write-returns-false.json":                 refused,

		"unknown-readers.csv --checks monotonic-reads":                       undecided,
		"writes-across-keys.csv --checks monotonic-reads,monotonic-writes":   undecided,
		"reads-across-keys.csv --checks monotonic-reads,writes-follow-reads": undecided,
	} {
		args := strings.Fields(line)
		args[0] = filepath.Join("testdata", "histories", args[0])
		code, out, errs := lightcone(t, append([]string{"check"}, args...)...)
		assert.Equal(t, want, code, "%s\n%s%s", line, out, errs)
	}
}

func TestConversionWritesNoGuess(t *testing.T) {
	for _, name := range []string{"silent-delete.edn", "no-return-times.csv"} {
		for _, copied := range []string{"copy.jsonl", "copy.csv"} {
			copied = filepath.Join(t.TempDir(), copied)
			code, _, errs := lightcone(t, "check", filepath.Join("testdata", "histories", name), "--convert", copied)
			assert.Equal(t, 2, code, name)
			assert.Contains(t, errs, "on line")
			assert.NoFileExists(t, copied)
		}
	}
}
