package harness

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/text/quote"
)

func TestParseRequest(t *testing.T) {
	r, err := parseRequest("0x10", "7", "true", "")
	if err != nil || r != (Request{Seed: 16, OneSeed: true, Runs: 7, Verbose: true}) {
		t.Errorf("got %+v, %v", r, err)
	}
	if r, err := parseRequest("", "", "", ""); err != nil || r != (Request{}) {
		t.Errorf("nothing said gives %+v, %v", r, err)
	}
	_, err = parseRequest("-1", "none", "perhaps", "maybe")
	if err == nil || strings.Count(err.Error(), "\n") != 3 {
		t.Errorf("got %v, want four errors", err)
	}
	for _, runs := range []string{"0", "-3"} {
		if _, err := parseRequest("", runs, "", ""); err == nil {
			t.Errorf("%s runs are accepted", runs)
		}
	}
}

func TestSeedIsNeverOctal(t *testing.T) {
	for text, want := range map[string]uint64{"045": 45, "09": 9, "0": 0, "0X1f": 31} {
		if r, err := parseRequest(text, "", "", ""); err != nil || r.Seed != want {
			t.Errorf("the seed %s is %d, %v; want %d", text, r.Seed, err, want)
		}
	}
}

func TestBenchmarkIsReplayedAsABenchmark(t *testing.T) {
	const want = `-run "^$" -bench "^BenchmarkX$/^a$" -benchtime 1x`
	if got := selection("BenchmarkX/a"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestListOfKnownFailuresPreventsCaching(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	setFlag(t, "test.testlogfile", log)
	require.NoError(t, os.WriteFile(log, nil, 0o644))
	_, err := ReadFlags()
	require.NoError(t, err)
	require.FileExists(t, log)

	list := filepath.Join(t.TempDir(), "known.txt")
	require.NoError(t, os.WriteFile(list, nil, 0o644))
	t.Setenv("LIGHTCONE_KNOWN", list)
	_, err = ReadFlags()
	require.NoError(t, err)
	require.NoFileExists(t, log)
}

func setFlag(t *testing.T, name, value string) {
	before := testFlag(name)
	require.NoError(t, flag.Set(name, value))
	t.Cleanup(func() { require.NoError(t, flag.Set(name, before)) })
}

// An explicit -sim.v=false overrides LIGHTCONE_V.
func TestVerboseFlagTellsFalseFromNothing(t *testing.T) {
	before := *verboseFlag
	defer func() { *verboseFlag = before }()
	t.Setenv("LIGHTCONE_V", "1")
	for said, want := range map[string]bool{"": true, "false": false, "true": true} {
		*verboseFlag = said
		if r, err := ReadFlags(); err != nil || r.Verbose != want {
			t.Errorf("-sim.v %q with LIGHTCONE_V=1 gives %v, %v; want %v", said, r.Verbose, err, want)
		}
	}
}

func TestReplayLineNamesTheTest(t *testing.T) {
	for name, want := range map[string]string{
		"TestX":          "^TestX$",
		"TestX/a_b/c":    "^TestX$/^a_b$/^c$",
		"TestX/5_(fast)": `^TestX$/^5_\(fast\)$`,
		"TestX/it's":     `^TestX$/^it\x27s$`,
	} {
		if got := quote.RunPattern(name); got != want {
			t.Errorf("pattern of %s is %s, want %s", name, got, want)
		}
	}
	if got := packagePath(); got != "lightcone/internal/search/harness" {
		t.Errorf("package is %q", got)
	}
}

func TestKnownFailuresAreRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "known.txt")
	t.Setenv("LIGHTCONE_KNOWN", file)
	t.Setenv("LIGHTCONE_WRITE_KNOWN", "new.txt")
	if _, err := ReadFlags(); err == nil {
		t.Error("a missing list is accepted")
	}
	if err := os.WriteFile(file, []byte("failure: lost write\nreason: no sync\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	MovePackage(t, t.TempDir())
	r, err := ReadFlags()
	if err != nil || len(r.Known.Entries) != 1 || r.WriteKnown != filepath.Join(PackageDir, "new.txt") {
		t.Errorf("got %+v, %v", r, err)
	}
}
