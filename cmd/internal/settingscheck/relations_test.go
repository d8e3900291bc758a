package settingscheck

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/input/document"
	"lightcone/internal/testkit/tier"
)

// TestOtherSpellingsGiveTheSameDigest samples scenarios, and requires the same run from each other way to say the same.
func TestOtherSpellingsGiveTheSameDigest(t *testing.T) {
	size := tier.Size(3, 40, 250)
	compared := map[string]int{}
	accepted := 0
	number := tier.Offset()
	for ; accepted < size; number++ {
		require.Less(t, number-tier.Offset(), 10*size, "too many scenarios are refused")
		t.Chdir(t.TempDir())
		w := sampleWording(number)
		want, refusal := w.digest(t, verbatim, "first")
		if refusal != "" {
			continue
		}
		accepted++
		for _, r := range respellings {
			problem, wasCompared := r.check(t, w, want)
			if wasCompared {
				compared[r.name]++
			}
			if problem != "" {
				shortest, problem := r.shrink(t, w, problem)
				t.Errorf("scenario %d, %s: %s\n%v", number, r.name, problem, shortest)
			}
		}
	}
	t.Logf("%d of %d scenarios were accepted, and compared by %v", accepted, number-tier.Offset(), compared)
	for _, r := range respellings {
		assert.Greater(t, compared[r.name], size/2, "a refusal passes %q, so too many of them make it vacuous", r.name)
	}
}

// A wording is a scenario as a user gives it: partly in a file, and partly with --set.
type wording struct {
	number   int
	protocol string
	entries  []wordingEntry
}

type wordingEntry struct {
	set    string // key=value
	inFile bool
}

var (
	wordedStores = strings.Fields("raft raft etcdraft quorum quorum abd primary-backup primary-backup chain-replication kv")
	wordedOthers = strings.Fields("paxos two-phase-commit bully gossip token-ring pbft")
)

// wordingRows holds the settings to sample. A scenario takes at most one choice of each row. "; " separates the settings of
// one choice.
var wordingRows = []struct {
	chance  float64
	only    string // a protocol, "store", or "" for all protocols
	choices []string
}{
	{1, "", []string{
		"nodes=3", "nodes=5", "nodes=4 replicas", "nodes=1", "regions=[us-east-1, eu-west-1, us-west-2]; network={matrix: aws}",
		"sites={a: 2, b: 1}; rtt=30ms", "sites={a: 3, b: 0}; rtt=120ms", "sites={a: 1, b: 1, c: witness}; rtt=50ms",
		"sites=[a, b, c, d]; rtt=10ms", "sites={us-east-1: 3}",
	}},
	{0.9, "store", []string{
		"clients=3", "clients=2", "clients=[a]", "clients=[b, b]", "clients=[ap-south-1]", "clients={count: 2, rate: 40/s}",
		"clients={reads: 0.9}", "clients={count: 2, timeout: 300ms, workload: {think: 50ms}}",
	}},
	{0.5, "store", []string{
		"clients.count=4", "clients.rate=24/s", "clients.regions=[b]", "clients.timeout=2s", "clients.start=200ms",
		"clients.workload.keys=2", "clients.sticky=false", "clients.deadline=3s", "clients.retry.policy=none",
	}},
	{0.35, "", []string{"network=wan", "network=partial", "network=async", "network=sync(delta=40ms)", "network=30ms..60ms"}},
	{0.3, "", []string{"network.loss=0.02", "network.timing.delta=50ms", "network.bandwidth=1MB/s", "disk=30ms", "clocks=-1%..1%", "warm-up=2s"}},
	{0.6, "", []string{
		"faults=[{crash: leader}]", "faults=[{crash: 1, for: 500ms}]", "faults=[{partition: 0}]", "faults=[{crash: witnesses}]",
		"faults=[{pause: all, for: 200ms}]", "faults=[{partition: b}]", "faults=[{crash: leader, at: 1s}, {crash: leader, at: 2s}]",
		"failures={server: 200ms/2s}",
	}},
	{0.7, "", []string{"timers=auto"}},
	{0.7, "quorum", []string{
		"params.replicas=3", "params.n=2", "params.replicas=all", "params.read=quorum; params.write=quorum",
		"params.replicas=5; params.write=all", "params.votes=[2, 1, 1]; params.write=quorum",
	}},
	{0.6, "primary-backup", []string{"params.witnesses=3", "params.failover=naive", "params.timeout=1s", "params.replication=async"}},
	{0.5, "raft", []string{"params.election-timeout=600ms", "params.reads=lease", "witnesses=[2]", "leader=1"}},
}

func sampleWording(number int) wording {
	r := rand.New(rand.NewPCG(uint64(number), 0))
	protocols := append(slices.Clone(wordedStores), wordedOthers[r.IntN(len(wordedOthers))])
	w := wording{number: number, protocol: protocols[r.IntN(len(protocols))]}
	shareInFile := float64(r.IntN(3)) / 2
	for _, row := range wordingRows {
		applies := row.only == "" || row.only == w.protocol || row.only == "store" && slices.Contains(wordedStores, w.protocol)
		if !applies || r.Float64() >= row.chance {
			continue
		}
		for set := range strings.SplitSeq(row.choices[r.IntN(len(row.choices))], "; ") {
			w.entries = append(w.entries, wordingEntry{set, r.Float64() < shareInFile})
		}
	}
	return w
}

func (w wording) String() string { return fmt.Sprintf("%s %+v", w.protocol, w.entries) }

func verbatim(set string) string { return set }

// plainNumber matches a number that is a whole value, with the characters around it.
var plainNumber = regexp.MustCompile(`([=\[ ])(\d+(?:\.\d+)?)([\],}]|$)`)

func inQuotes(set string) string { return plainNumber.ReplaceAllString(set, `$1"$2"$3`) }

// args returns the arguments of run or show, and writes the file if a setting is in one. spell rewrites each setting.
func (w wording) args(t *testing.T, spell func(string) string) []string {
	root, _ := document.Parse("", []byte("{duration: 4s, protocol: "+w.protocol+"}"))
	args := []string{"--protocol", w.protocol, "--duration", "4s"}
	var flags []string
	for _, e := range w.entries {
		// A file cannot have a key inside a short form, so such a key becomes a flag.
		if e.inFile && document.Apply(root, []string{spell(e.set)}) == nil {
			args = []string{fileName}
		} else {
			flags = append(flags, "--set", spell(e.set))
		}
	}
	text, err := json.Marshal(root.Plain())
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(fileName, text, 0o644))
	return append(args, flags...)
}

// digest runs the scenario, with its results in the folder out.
func (w wording) digest(t *testing.T, spell func(string) string, out string, more ...string) (digest, refusal string) {
	return digestOfRun(out, append(w.args(t, spell), more...)...)
}

func digestOfRun(out string, args ...string) (digest, refusal string) {
	o := invoke(slices.Concat([]string{"run"}, args, []string{"--data-only", "-o", out})...)
	var summary struct{ Digest string }
	if json.Unmarshal([]byte(o.stdout), &summary) != nil {
		return "", "refused: " + o.stderr
	}
	return summary.Digest, ""
}

// A respelling is another way to say the same. Its check gets the digest of the run in the folder first. It returns a problem
// or "", and whether it has compared two runs.
type respelling struct {
	name  string
	check func(t *testing.T, w wording, want string) (problem string, wasCompared bool)
}

var respellings = []respelling{
	{"the repro", checkReplayed}, // before the others, whose shrinking replaces the folder first
	{"show", checkShown()},
	{"show --expand", checkShown("--expand")},
	{"numbers in quotes", checkQuoted},
	{"a restated default", checkRestated},
}

func otherDigest(got, want string) string {
	if got == want {
		return ""
	}
	return fmt.Sprintf("the digest is %s, want %s", got, want)
}

func checkReplayed(t *testing.T, _ wording, want string) (string, bool) {
	o := invoke("replay", "first/repro.json")
	if len(o.plans) == 0 {
		return "refused: " + o.stderr, true
	}
	return otherDigest(digests(t, o.plans[:1])[0], "seed 1: "+want), true
}

func checkShown(flags ...string) func(*testing.T, wording, string) (string, bool) {
	return func(t *testing.T, w wording, want string) (string, bool) {
		o := invoke(slices.Concat([]string{"show"}, w.args(t, verbatim), flags)...)
		if o.code != 0 {
			return "refused: " + o.stderr, true
		}
		require.NoError(t, os.WriteFile("shown.yaml", []byte(o.stdout), 0o644))
		got, refusal := digestOfRun("again", "shown.yaml")
		return refusal + otherDigest(got, want), true
	}
}

// checkQuoted allows a refusal, since some keys take either a number or a name.
func checkQuoted(t *testing.T, w wording, want string) (string, bool) {
	got, refusal := w.digest(t, inQuotes, "again")
	if refusal != "" {
		return "", false
	}
	return otherDigest(got, want), true
}

// checkRestated sets the number of clients and one sampled key to the values that the expansion has chosen. It allows a
// refusal, since sites exclude some of the keys that they expand into.
func checkRestated(t *testing.T, w wording, want string) (problem string, wasCompared bool) {
	o := invoke(slices.Concat([]string{"show"}, w.args(t, verbatim), []string{"--expand"})...)
	root, problems := document.Parse("", []byte(o.stdout))
	if o.code != 0 || len(problems) > 0 { // checkShown reports that
		return "", false
	}
	chosen := leavesOf(root, "")
	if slices.ContainsFunc(w.entries, func(e wordingEntry) bool { return strings.HasSuffix(e.set, " replicas") }) {
		// If a file counts replicas, so does --set nodes, while the expansion also counts the helpers.
		chosen = slices.DeleteFunc(chosen, func(set string) bool { return strings.HasPrefix(set, "nodes=") })
	}
	sampled := rand.New(rand.NewPCG(uint64(w.number), 1)).IntN(len(chosen))
	for i, set := range chosen {
		if i != sampled && !strings.HasPrefix(set, "clients.count=") {
			continue
		}
		got, refusal := w.digest(t, verbatim, "again", "--set", set)
		if refusal == "" && got != want {
			return "with --set " + set + ", " + otherDigest(got, want), true
		}
		wasCompared = wasCompared || refusal == ""
	}
	return "", wasCompared
}

// leavesOf returns each single value and each list of single values as key=value.
func leavesOf(v *document.Value, path string) (sets []string) {
	switch {
	case v.Shape == document.Mapping:
		for _, k := range v.Keys {
			sets = append(sets, leavesOf(k.Value, strings.TrimPrefix(path+"."+k.Name, "."))...)
		}
	case len(v.Items) > 0 && v.Items[0].Shape == document.Mapping:
		for i, item := range v.Items {
			sets = append(sets, leavesOf(item, document.Element(path, i))...)
		}
	default:
		sets = []string{path + "=" + v.Typable()}
	}
	return sets
}

// shrink removes settings for as long as the check has a problem.
func (r respelling) shrink(t *testing.T, w wording, problem string) (wording, string) {
	for i := 0; i < len(w.entries); i++ {
		shorter := w
		shorter.entries = without(w.entries, i)
		want, refusal := shorter.digest(t, verbatim, "first")
		if refusal != "" {
			continue
		}
		if still, _ := r.check(t, shorter, want); still != "" {
			w = shorter
			problem = still
			i--
		}
	}
	return w, problem
}
