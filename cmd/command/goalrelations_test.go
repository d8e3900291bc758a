package command

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// These tests look for goals that are met wrongly, without any expected values. Each relation compares a random question with
// a variant of itself.

var otherCommand = flag.String("goals.command", "", "ask this build of lightcone, to see the relations fail with an earlier version")

// A goalQuestion is a store on three sites, some faults and a goal.
type goalQuestion struct {
	command string // sweep or stress
	store   goalStore
	sizes   [3]string
	clients []int    // indexes of sites
	faults  []string // in which {0}, {1} and {2} stand for the sites
	goal    string

	names [3]string
	order [3]int
	seeds int // 0 means the default
	more  []string
}

type goalStore struct {
	flags      string
	hasWitness bool
	hasLeader  bool
	isDurable  bool // it loses no acknowledged write
}

var (
	plainRaft    = goalStore{flags: "raft", hasLeader: true, isDurable: true}
	preVoteRaft  = goalStore{flags: "raft --set params.pre-vote=true --set params.check-quorum=true", hasLeader: true, isDurable: true}
	syncBackup   = goalStore{flags: "primary-backup", hasWitness: true, hasLeader: true, isDurable: true}
	asyncBackup  = goalStore{flags: "primary-backup --replication async", hasWitness: true, hasLeader: true}
	leasedBackup = goalStore{flags: "primary-backup --set params.reads=local --set params.lease=3s", hasWitness: true, hasLeader: true, isDurable: true}
	buggyBackup  = goalStore{flags: "primary-backup --set params.bug=stale-promotion", hasWitness: true, hasLeader: true}

	soundStores = []goalStore{
		plainRaft, preVoteRaft, syncBackup, asyncBackup, leasedBackup,
		{flags: "etcdraft", hasLeader: true, isDurable: true},
		{flags: "quorum"},
		{flags: "abd", isDurable: true},
	}
)

const goalSeconds = 12 // the duration of a sweep's runs

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// newGoalQuestion returns a sweep of a store with a random layout, but without faults or a goal.
func newGoalQuestion(r *rand.Rand, store goalStore) goalQuestion {
	q := goalQuestion{command: "sweep", store: store, names: [3]string{"a", "b", "c"}, order: [3]int{0, 1, 2}, seeds: 5}
	if store.hasWitness {
		q.sizes = [3]string{"1", oneOf(r, "1", "2"), "witness"}
		q.clients = oneOf(r, []int{0}, []int{0, 1}, []int{0, 1}, []int{1})
	} else {
		q.sizes = oneOf(r, [3]string{"1", "1", "1"}, [3]string{"2", "2", "1"}, [3]string{"2", "2", "2"})
		q.clients = oneOf(r, []int{0}, []int{0, 2}, []int{0, 1, 2}, []int{1, 2})
	}
	return q
}

// randomFault returns a fault at one of some seconds.
func (q goalQuestion) randomFault(r *rand.Rand, seconds ...int) string {
	sites := r.Perm(3)
	leader := "leader"
	if !q.store.hasLeader {
		leader = "0"
	}
	what := oneOf(r,
		fmt.Sprintf("crash: {%d}", sites[0]),
		fmt.Sprintf("crash: [{%d}, {%d}]", sites[0], sites[1]),
		fmt.Sprintf("partition: {%d}", sites[0]),
		fmt.Sprintf("kind: partition, from: [{%d}], to: [{%d}]", sites[0], sites[1]),
		"crash: "+leader,
		"kind: pause, node: "+leader,
		"kind: deafen, node: "+leader,
		"kind: omit-send, p: 0.7, node: "+leader)
	return fmt.Sprintf("%s, at: %ds%s", what, oneOf(r, seconds...), oneOf(r, "", "", ", for: 1s", ", for: 4s"))
}

// setup returns the arguments that describe the store and its faults.
func (q goalQuestion) setup() []string {
	var sites, clients, faults []string
	for _, i := range q.order {
		sites = append(sites, q.names[i]+"="+q.sizes[i])
	}
	for _, i := range q.clients {
		clients = append(clients, q.names[i])
	}
	named := strings.NewReplacer("{0}", q.names[0], "{1}", q.names[1], "{2}", q.names[2])
	for _, f := range q.faults {
		faults = append(faults, "{"+named.Replace(f)+"}")
	}
	args := append(strings.Fields(q.store.flags), "--sites", strings.Join(sites, ","), "--rtt", "10ms", "--clients", strings.Join(clients, ","))
	if q.store.hasLeader {
		args = append(args, "--leader", q.names[0])
	}
	if faults != nil {
		args = append(args, "--set", "faults=["+strings.Join(faults, ", ")+"]")
	}
	return append(args, q.more...)
}

func (q goalQuestion) args() []string {
	args := slices.Concat([]string{q.command}, q.setup(), []string{"--goal", q.goal})
	if q.command == "stress" {
		return append(args, "--seeds", "2")
	}
	if q.seeds > 0 {
		args = append(args, "--seeds", strconv.Itoa(q.seeds))
	}
	return append(args, "--duration", fmt.Sprint(goalSeconds, "s"))
}

func (q goalQuestion) String() string { return fmt.Sprintf("lightcone %q", q.args()) }

// goalAnswer is what a command has printed and written.
type goalAnswer struct {
	code   int
	folder string
	Goal   struct {
		Judgment, Line string
		Points         []json.RawMessage
	}
	Points json.RawMessage
}

func (a goalAnswer) isMet() bool    { return a.code == 0 }
func (a goalAnswer) isMissed() bool { return a.code == exitFailed }

func askForGoal(t *testing.T, args []string) goalAnswer {
	t.Helper()
	a := goalAnswer{folder: filepath.Join(t.TempDir(), "out")}
	args = append(args, "--json", "--out", a.folder)
	var out, errs string
	if *otherCommand == "" {
		a.code, out, errs = lightcone(t, args...)
	} else {
		command := exec.Command(*otherCommand, args...)
		data, _ := command.Output() // the exit code is the answer
		a.code, out = command.ProcessState.ExitCode(), string(data)
	}
	require.NoError(t, json.Unmarshal([]byte(out), &a), "%q: %s", args, errs)
	return a
}

// A goalRelation draws a question that is likely to put it to the test. It reports whether the relation applied, and fails the
// test if it is broken.
type goalRelation func(t *testing.T, r *rand.Rand) (applied bool)

var goalRelations = []struct {
	name  string
	check goalRelation
}{
	{"violation", noPassBesideAViolation},
	{"order", orderOfSitesDoesNotMatter},
	{"more", laterFaultMendsNothing},
	{"longer", metGoalHoldsInALongerRun},
	{"worst", objectiveBoundsTheWorstRun},
	{"commands", stressMissesWhatASweepMisses},
	{"idle", idleSetupMeetsNothing},
}

func TestGoalRelations(t *testing.T) {
	long.Only(t, "each draw makes several sweeps")
	draws := tier.Size(0, len(goalRelations), 300)
	for first, relation := range goalRelations {
		t.Run(relation.name, func(t *testing.T) {
			t.Parallel()
			tried, applied := 0, 0
			for draw := first; draw < draws; draw += len(goalRelations) {
				tried++
				if relation.check(t, rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 0))) {
					applied++
				}
			}
			t.Logf("it applied to %d of %d draws", applied, tried)
			if tier.IsFull() {
				require.Greater(t, applied, tried/5)
			}
		})
	}
}

func noPassBesideAViolation(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, buggyBackup)
	q.command = "stress"
	q.goal = oneOf(r, "lost_writes<=0", "rto<1m", "survives=server", "put<1s")
	a := askForGoal(t, q.args())
	type row struct{ Violated, Harm string }
	var points []struct {
		Cases   []row
		Further []row `json:"further_cases"`
	}
	require.NoError(t, json.Unmarshal(a.Points, &points))
	rows := append(points[0].Cases, points[0].Further...)
	hasViolation := slices.ContainsFunc(rows, func(row row) bool { return row.Violated != "" || row.Harm == "violation" })
	if hasViolation && !a.isMissed() {
		t.Errorf("exit code %d beside a violation: %v", a.code, q)
	}
	return hasViolation
}

func orderOfSitesDoesNotMatter(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, plainRaft, preVoteRaft, preVoteRaft, syncBackup))
	q.command = "stress"
	q.goal = oneOf(r, "survives=site-link-cut", "survives=site-link-cut", "survives=site", "rto<5s")
	other := q
	other.names = [3]string{"z", "y", "x"}
	other.order = [3]int{0, 2, 1}
	a, b := askForGoal(t, q.args()), askForGoal(t, other.args())
	if a.isMet() && b.isMissed() || a.isMissed() && b.isMet() {
		t.Errorf("exit code %d, then %d:\n%v\n%v", a.code, b.code, q, other)
	}
	return true
}

// An earlier fault may move the leader out of harm's way, and a later one may end an outage. But by then, the bound is exceeded.
func laterFaultMendsNothing(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, plainRaft, preVoteRaft, syncBackup, asyncBackup))
	q.goal = oneOf(r, "rto<100ms", "rto<2s")
	q.faults = []string{oneOf(r, q.randomFault(r, 3), "crash: {0}, at: 3s, for: 2s", "kind: partition, from: [{1}], to: [{2}], at: 3s, for: 4s")}
	if !askForGoal(t, q.args()).isMissed() {
		return false
	}
	more := q
	more.faults = []string{q.faults[0], "crash: leader, at: 6s, for: 1s"}
	if askForGoal(t, more.args()).isMet() {
		t.Errorf("missed, then met:\n%v\n%v", q, more)
	}
	return true
}

func metGoalHoldsInALongerRun(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, soundStores...))
	q.goal = oneOf(r, "rto<2s", "availability>80%", "availability>80%")
	q.faults = []string{q.randomFault(r, 4, 6, 9)}
	if r.IntN(3) == 0 { // the harm of these lasts, but a short run has room for little of it
		q.faults = []string{oneOf(r, "crash: [{0}, {1}], at: 11s", "kind: partition, from: [{0}], to: [{1}], at: 6s")}
	}
	if !askForGoal(t, q.args()).isMet() {
		return false
	}
	const seconds = 5 * goalSeconds
	run := askForGoal(t, slices.Concat([]string{"run"}, q.setup(), []string{"--duration", fmt.Sprint(seconds, "s"), "--shrink", "0"}))
	for client, gaps := range writeGaps(t, run.folder, seconds) {
		site := q.clients[client]
		if strings.HasPrefix(q.faults[0], fmt.Sprintf("partition: {%d}", site)) { // a site that is cut off does not count
			continue
		}
		// A gap between successes exceeds an outage by timeouts and backoff, and a client writes only five times a second.
		const slack = 2.5
		down := 0.0
		for _, gap := range gaps {
			down += max(gap-slack, 0)
		}
		if q.goal == "rto<2s" && slices.Max(gaps) > 2+slack || q.goal == "availability>80%" && down > 0.2*seconds {
			t.Errorf("met, but the client in %s has no successful write for %.1f s: %v", q.names[site], slices.Max(gaps), q)
		}
	}
	return true
}

// writeGaps returns the seconds between the successful writes of each client in a run's history, in the order of the clients.
func writeGaps(t *testing.T, folder string, end float64) (gaps [][]float64) {
	data, err := os.ReadFile(filepath.Join(folder, "history.jsonl"))
	require.NoError(t, err)
	times := map[int][]float64{}
	var clients []int
	for _, line := range strings.Split(strings.TrimSpace(string(data)), "\n")[1:] {
		var op struct {
			Client         int
			Op, Outcome    string
			Invoke, Return float64
		}
		require.NoError(t, json.Unmarshal([]byte(line), &op))
		if times[op.Client] == nil {
			clients = append(clients, op.Client)
			times[op.Client] = []float64{op.Invoke / 1e9, end}
		}
		if op.Op == "put" && op.Outcome == "ok" {
			times[op.Client] = append(times[op.Client], op.Return/1e9)
		}
	}
	for _, client := range slices.Sorted(slices.Values(clients)) {
		sorted := slices.Sorted(slices.Values(times[client]))
		var between []float64
		for i := 1; i < len(sorted); i++ {
			between = append(between, sorted[i]-sorted[i-1])
		}
		gaps = append(gaps, between)
	}
	return gaps
}

func objectiveBoundsTheWorstRun(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, plainRaft, preVoteRaft, syncBackup, asyncBackup, asyncBackup))
	q.faults = []string{oneOf(r, "crash: leader", "crash: {0}", "kind: pause, node: leader, for: 2s") + ", at: 4s"}
	name, column := "rto", "longest outage ("
	if !q.store.isDurable && r.IntN(2) == 0 {
		name, column = "rpo", "recovery point ("
	}
	q.goal = name + "<1m"
	q.seeds = 10
	file, err := os.Open(filepath.Join(askForGoal(t, q.args()).folder, "runs.csv"))
	require.NoError(t, err)
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	require.NoError(t, err)
	i := slices.IndexFunc(rows[0], func(heading string) bool { return strings.HasPrefix(heading, column) })
	worst := 0.0
	for _, row := range rows[1:] {
		value, _ := strconv.ParseFloat(row[i], 64) // an empty cell has no value
		worst = max(worst, value)
	}
	if worst == 0 {
		return false
	}
	q.goal = fmt.Sprintf("%s<%.6fs", name, 0.999*worst)
	if a := askForGoal(t, q.args()); !a.isMissed() {
		t.Errorf("exit code %d, but a run has %.6f s: %v", a.code, worst, q)
	}
	return true
}

// Only this direction binds, since stress covers more faults than the sweep. The sweep has a looser bound, since its runs differ.
func stressMissesWhatASweepMisses(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, plainRaft, preVoteRaft, syncBackup))
	q.faults = []string{oneOf(r, q.randomFault(r, 3), "crash: [{0}, {1}], at: 3s, for: 4s")}
	q.goal = "rto<3s"
	if !askForGoal(t, q.args()).isMissed() {
		return false
	}
	q.command = "stress"
	q.goal = "rto<2s"
	if askForGoal(t, q.args()).isMet() {
		t.Errorf("met, but a sweep misses rto<3s: %v", q)
	}
	return true
}

func idleSetupMeetsNothing(t *testing.T, r *rand.Rand) bool {
	q := newGoalQuestion(r, oneOf(r, soundStores...))
	q.goal = oneOf(r, "rto<10s", "availability>50%", "latency_p50<1s", "lost_writes<=0")
	if r.IntN(4) == 0 {
		q.command = "stress"
		q.goal = oneOf(r, "survives=given", "rto<10s")
	}
	if q.store == syncBackup || q.store == asyncBackup { // only a lease needs a bound on the drift
		q.faults = []string{"crash: leader, at: 4s"}
		q.more = []string{"--set", "params.drift-bound=5"}
	} else {
		firstClient := 0
		for _, size := range q.sizes {
			servers, _ := strconv.Atoi(size)
			firstClient += max(servers, 1)
		}
		q.faults = []string{fmt.Sprintf("crash: %d, at: 4s", firstClient)}
	}
	if askForGoal(t, q.args()).isMet() {
		t.Errorf("met, although a fault or a setting does nothing to the servers: %v", q)
	}
	return true
}

// A withheld answer is a defect too. Each of these setups has one fault that it tolerates, and the default number of seeds.
func TestGoalsOfSoundSetupsAreMet(t *testing.T) {
	long.Only(t, "each draw is a whole sweep")
	t.Parallel()
	draws := tier.Size(0, 3, 60)
	var undecided []string
	for draw := range draws {
		r := rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 1))
		q := newGoalQuestion(r, oneOf(r, soundStores...))
		q.seeds = 0
		target := oneOf(r, "{0}", "{1}", "{2}")
		if q.store.hasWitness {
			target = oneOf(r, "{0}", "{1}", "leader")
		}
		q.faults = []string{oneOf(r, "crash: "+target+", at: 3s", "crash: "+target+", at: 3s, for: 2s", "partition: {1}, at: 3s, for: 1s")}
		q.goal = oneOf(r, "rto<8s", "availability>40%", "latency_p50<500ms")
		if q.store.isDurable {
			q.goal = oneOf(r, q.goal, q.goal, "lost_writes<=0", "stale_reads<=0")
		}
		if r.IntN(5) == 0 {
			q.command = "stress"
			q.goal = oneOf(r, "rto<30s", "survives=server", "put<1s")
			if q.store == leasedBackup { // its leases come from the witness, so it survives neither the loss nor the cut of that
				q.goal = "put<1s"
			}
		}
		a := askForGoal(t, q.args())
		if a.isMissed() {
			t.Errorf("%v: %s", q, a.Goal.Line)
		} else if !a.isMet() {
			undecided = append(undecided, fmt.Sprintf("%v: %s", q, a.Goal.Line))
		}
	}
	t.Logf("%d of %d are undecided:\n%s", len(undecided), draws, strings.Join(undecided, "\n"))
	require.LessOrEqual(t, len(undecided), draws/20)
}
