package programs

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/files/repopath"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
	"lightcone/protocols/pingpong"
)

func catalog(t *testing.T) *scenario.Catalog {
	c, err := scenario.NewCatalog(Protocol().AppendTo(pingpong.Protocol().AppendTo(nil)), nil)
	require.NoError(t, err)
	return c
}

const cluster = `
programs:
  load: {package: ./testdata/kv/load, client: true}
  db:
    package: ./testdata/kv/server
    nodes: [n1, b, c]
    roles: {follower: became follower, leader: became leader}
    versions: {v2: {env: {FORMAT: 2}}}
duration: 1m
`

func read(t *testing.T, text string, sets ...string) (*scenario.Scenario, *section) {
	t.Helper()
	s, err := catalog(t).Read("test.yaml", []byte(text), sets...)
	require.NoError(t, err)
	return s, s.Params.(*section)
}

func TestServersAreNumberedBeforeClients(t *testing.T) {
	s, _ := read(t, cluster)
	require.Equal(t, []string{"n1", "b", "c", "load"}, s.Hosts())
	require.Equal(t, 3, s.NodeCount())
	require.Equal(t, []string{"leader", "follower"}, s.Declaration().Roles)
	s, _ = read(t, cluster, "programs.db.nodes=2")
	require.Equal(t, []string{"db-0", "db-1", "load"}, s.Hosts())
}

func TestPlaceholdersAreReplaced(t *testing.T) {
	for written, want := range map[string]string{
		`"{node}/{index}/{ip}"`:                        "b/1/10.0.0.2",
		`"{join db , {node}=http://{ip}:1}"`:           "n1=http://10.0.0.1:1,b=http://10.0.0.2:1,c=http://10.0.0.3:1",
		`'{node}: {join db "\n" server {index}}.'`:     "b: server 0\nserver 1\nserver 2.",
		`'{"peers": [{join load , {"n": "{node}"}}]}'`: `{"peers": [{"n": "load"}]}`,
		`"{other} {{.Name}}"`:                          "{other} {{.Name}}",
	} {
		_, x := read(t, cluster, "programs.db.args=["+written+"]", "programs.db.env.X="+written)
		require.Equal(t, []string{want}, x.node("b").commands[initial].args)
		require.Equal(t, []string{"X=" + want, "FORMAT=2"}, x.node("b").commands["v2"].env)
	}
}

func TestNumbersAndBooleansKeepTheirSpelling(t *testing.T) {
	written := []string{"0755", "1_000", "0x1F", "1.10", "1e3", "+5", "True", "false", "no", "10 minutes"}
	text := strings.Replace(cluster, "client: true", "args: ["+strings.Join(written, ", ")+"]", 1)
	s, x := read(t, text)
	require.Equal(t, written, x.node("load").commands[initial].args)
	saved, err := s.Catalog().ReadSaved(s.Name, s.Source(), nil, s.Set())
	require.NoError(t, err)
	require.Equal(t, written, saved.Params.(*section).node("load").commands[initial].args)
}

func TestVersionOverridesOnlyWhatItNames(t *testing.T) {
	_, x := read(t, cluster, "programs.db.args=[a]", "programs.db.env={FORMAT: 1, KEPT: 1}", "programs.db.tags=x",
		"programs.db.versions.old={package: example.org/kv/server@v1.0.0, args: []}")
	commands := x.node("b").commands
	require.Equal(t, command{commands[initial].source, []string{"a"}, []string{"KEPT=1", "FORMAT=2"}}, commands["v2"])
	require.Equal(t, "example.org/kv/server@v1.0.0", commands["old"].source.Package)
	require.Equal(t, "x", commands["old"].source.Tags)
	require.Empty(t, commands["old"].args)
}

func TestFilesAreFoundNextToTheScenario(t *testing.T) {
	dir := t.TempDir()
	for name, data := range map[string]string{
		"a.conf": "name = {node}",
		"key":    "\xff{node}",
		"s.yaml": `
programs:
  a:
    package: example.org/a@v1.0.0
    files: {/etc/conf: {from: "{node}.conf"}, key: {from: key}, "{node}/id": 7}
duration: 1s`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(data), 0o666))
	}
	s, _, err := catalog(t).Open(filepath.Join(dir, "s.yaml"))
	require.NoError(t, err)
	require.Equal(t, []hosted.File{
		{Path: "/etc/conf", Data: []byte("name = a")},
		{Path: "/data/key", Data: []byte("\xff{node}")},
		{Path: "/data/a/id", Data: []byte("7")},
	}, s.Params.(*section).node("a").files)
}

func TestFaultsNameNodes(t *testing.T) {
	for written, want := range map[string]string{
		"{kind: kill, node: n1, at: 1s}":                              "1s kill n0\n",
		"{kind: kill, node: load, at: 1s}":                            "1s kill n3\n",
		"{kind: pause, nodes: [c, 1, b], at: 1s}":                     "1s pause n2\n1s pause n1\n",
		"{kind: terminate, node: leader, grace: 2s, at: 1s, for: 3s}": "1s terminate leader with grace 2s for 3s\n",
		"{kind: terminate, node: db, at: 1s, stagger: 1s}":            "1s terminate n0 with grace 10s\n2s terminate n1 with grace 10s\n3s terminate n2 with grace 10s\n",
		"{kind: partition, from: [db], to: [load], at: 1s}":           "1s cut cut-1 {n0 n1 n2} | {n3}\n",
		"{kind: omit-send, node: b, peers: [leader], p: 1, at: 1s}":   "1s omit sends of n1 to {leader} with 1 as omit-send-1.n1\n",
		`{kind: kill, trace: "node,from,to\nc,1s,2s\n"}`:              "1s kill n2\n2s recover n2\n",
	} {
		s, _ := read(t, cluster+"faults: ["+written+"]")
		plan, err := s.DrawFaults(1)
		require.NoError(t, err)
		require.Equal(t, want, plan.String())
	}
}

func TestOtherKeysNameNodes(t *testing.T) {
	s, _ := read(t, cluster+`
clocks: {steps: [{at: 1s, by: 1s, nodes: [c, load]}]}
network: {drop: ["n1->load#3"]}
availability: {works: "series(load, kofn(2, db))"}`, "programs.load.client=false")
	require.Equal(t, []document.NodeRef{3, 0}, s.Clocks.Steps[0].Nodes)
	require.Equal(t, []string{"n1->n0#3"}, *s.Network.Drop)
	require.Equal(t, "series(n0, kofn(2, n1, n2, n3))", s.Availability.Works)
}

func TestRandomUpgradeSparesServersWithoutTheVersion(t *testing.T) {
	s, _ := read(t, cluster+"faults: [{kind: upgrade, version: v2, up: 1s}]", "programs.load.client=false")
	require.Equal(t, []document.NodeRef{1, 2, 3}, s.Faults[0].Nodes)
}

// mistakes maps an override to the path and a part of the one error that it causes.
var mistakes = map[string][2]string{
	"programs={}":                                                 {"$.programs", "no programs"},
	"programs.DB={package: fmt}":                                  {"$.programs.DB", "lowercase"},
	"programs.db.package=./nowhere":                               {"$.programs.db.package", "not a folder"},
	"programs.db.package=//nowhere":                               {"$.programs.db.package", "inside the repository"},
	"programs.db.package=./testdata/kv/load/main.go":              {"$.programs.db.package", "folder of a main package"},
	"programs.db.dir=nowhere":                                     {"$.programs.db.dir", "not a folder"},
	"programs.db.nodes=[a, a]":                                    {"$.programs.db.nodes[1]", "taken by a node of db"},
	"programs.db.nodes=[a, load]":                                 {"$.programs.db.nodes[1]", "taken by a program"},
	"programs.db.nodes=[a_b]":                                     {"$.programs.db.nodes[0]", "a host name"},
	"programs.db.nodes=[localhost]":                               {"$.programs.db.nodes[0]", "loopback"},
	"programs.db.nodes=[]":                                        {"$.programs.db.nodes", "host names"},
	"programs.db.nodes=201":                                       {"$.programs.db.nodes", "1 to 200"},
	"programs.db.nodes=200":                                       {"$.programs.load.nodes", "more than 200 nodes"},
	"programs.db.args=[{node}]":                                   {"$.programs.db.args[0]", "put quotes"},
	"programs.db.args=['{join dv , x}']":                          {"$.programs.db.args[0]", "not a program"},
	"programs.db.args=['{join db {node}}']":                       {"$.programs.db.args[0]", "without a separator"},
	"programs.db.args=['{join db , {node}']":                      {"$.programs.db.args[0]", "closing brace"},
	"programs.db.env=[A=b]":                                       {"$.programs.db.env", "a mapping"},
	"programs.db.files.x={from: nowhere}":                         {"$.programs.db.files.x.from", "not found"},
	"programs.db.files={x: a, /data/x/y: b}":                      {"$.programs.db.files.x", "collides"},
	"programs.db.restart=unless-stopped":                          {"$.programs.db.restart", "no, on-failure or always"},
	"programs.db.restart-delay=1s":                                {"$.programs.db.restart-delay", "without a restart policy"},
	"programs.load.restart=always":                                {"$.programs.load.restart", "for a client"},
	"programs.db.roles.leader=a(":                                 {"$.programs.db.roles.leader", "missing closing )"},
	"programs.db.roles.load=x":                                    {"$.programs.db.roles.load", "also a node"},
	"programs.db.versions.initial={}":                             {"$.programs.db.versions.initial", "another name"},
	"duration=null":                                               {"$.duration", "no duration"},
	"nodes=3":                                                     {"$.nodes", "its own nodes"},
	"clients={count: 1}":                                          {"$.clients", "client: true"},
	"clocks.sync={method: ntp, every: 1s}":                        {"$.clocks.sync", "together with programs"},
	"clocks.steps=[{at: 1s, by: 1s, nodes: [leader]}]":            {"$.clocks.steps[0].nodes[0]", "not a node or a program"},
	"disk.torn=0.5":                                               {"$.disk.torn", "disk.file-system"},
	"disk.file-system=zfs":                                        {"$.disk.file-system", "ext4"},
	"checks=[convergence]":                                        {"$.checks[0]", "convergence"},
	"faults=[{kind: kill, node: leadr, at: 1s}]":                  {"$.faults[0].node", "leader"},
	"faults=[{kind: kill, node: 4, at: 1s}]":                      {"$.faults[0].node", "0 to 3"},
	"faults=[{kind: partition, from: [x], to: [n1], at: 1s}]":     {"$.faults[0].from[0]", "not a node"},
	"faults=[{kind: lie, node: b, at: 1s}]":                       {"$.faults[0].kind", "forge"},
	"faults=[{kind: rot, node: b, at: 1s}]":                       {"$.faults[0].undetected", "undetected: true"},
	"faults=[{kind: terminate, node: b, at: 1s, grace: 0s}]":      {"$.faults[0].grace", "kill"},
	"faults=[{kind: upgrade, node: leader, at: 1s, version: v3}]": {"$.faults[0].version", "not a version of db"},
	"faults=[{kind: upgrade, node: load, at: 1s, version: v2}]":   {"$.faults[0].version", "programs.load.versions"},
	"faults=[{kind: kill, nodes: [db], at: 1s, stagger: 30s}]":    {"$.faults[0].stagger", "1m1s"},
	"faults=[{kind: kill, up: 1s, down: 1s, stagger: 1s}]":        {"$.faults[0].stagger", "without at"},
}

func problemsOf(t *testing.T, text string, sets ...string) document.Problems {
	t.Helper()
	_, err := catalog(t).Read("test.yaml", []byte(text), sets...)
	var problems document.Problems
	require.ErrorAs(t, err, &problems)
	return problems
}

func TestEachMistakeIsOneError(t *testing.T) {
	for set, want := range mistakes {
		t.Run(set, func(t *testing.T) {
			problems := problemsOf(t, cluster, set)
			require.Len(t, problems, 1, "%v", problems)
			require.Equal(t, want[0], problems[0].Path)
			require.ErrorContains(t, problems, want[1])
		})
	}
}

func TestAllMistakesAreReportedAtOnce(t *testing.T) {
	sets := []string{"programs.db.nodes=[a, a]", "programs.db.package=./nowhere", "programs.db.roles.leader=a(", "disk.torn=0.5"}
	require.Len(t, problemsOf(t, cluster, sets...), len(sets))
}

func TestProtocolsRefuseWhatNeedsPrograms(t *testing.T) {
	problems := problemsOf(t, `
protocol: pingpong
nodes: 2
disk: {file-system: ext4}
faults: [{kind: kill, node: 0, at: 1s}]`)
	require.Len(t, problems, 2)
	require.ErrorContains(t, problems, "file-system without programs")
	require.ErrorContains(t, problems, "kill without programs")
}

func TestAReproFindsItsProgramFromOutsideTheRepository(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{".git", "db"} {
		require.NoError(t, os.Mkdir(filepath.Join(root, dir), 0o755))
	}
	t.Chdir(t.TempDir())
	stored := "programs.db.dir=" + strconv.Quote(repopath.Of(root)) // as a repro stores the scenario's folder
	for _, pkg := range []string{"./db", "//db"} {
		_, x := read(t, "duration: 1s\nprograms: {db: {nodes: [a], package: "+pkg+"}}", stored)
		require.Equal(t, filepath.Join(root, "db"), x.node("a").commands[initial].source.Package)
	}
}
