package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
)

// Help lists the commands of a group in the order in which they are added, the most used first.
func init() { cobra.EnableCommandSorting = false }

// addGroup adds commands to root under one heading of its help, and gives each its examples.
func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID, cmd.Example = id, cmp.Or(cmd.Example, examples[cmd.Name()])
		for _, sub := range cmd.Commands() {
			sub.Example = cmp.Or(sub.Example, examples[cmd.Name()+" "+sub.Name()])
		}
		root.AddCommand(cmd)
	}
}

// firstCommands are the commands of a user's first day, with which the main help leads.
var firstCommands = []string{"run", "compare", "sweep", "stress", "availability", "hunt", "new", "serve", "list"}

// commonFlags holds the flags that come first in the help of the commands that have many.
var commonFlags = map[string]string{
	"run":            "nodes network crash partition duration seed set verbose",
	"sweep":          "vary seeds metric goal nodes network crash set verbose",
	"compare":        "nodes network crash partition seeds metric set verbose",
	"stress":         "sites rtt failures goal nodes vary set verbose",
	"availability":   "mission target vary goal verbose",
	"hunt":           "runs budget keep-going nodes set",
	"trace":          "from to format out all seed",
	"plan":           "out vary seeds hunt runs",
	"show":           "out expand hunt set",
	"explore":        "untimed crashes losses time set",
	"replay":         "steps at verbose",
	"check":          "model checks initial",
	"import":         "out workers instances sampling",
	"plot":           "x y by kind out",
	"test":           "run runs hunt seed race leaks repro",
	"maelstrom test": "workload bin node-count time-limit rate nemesis",
	"lab grade":      "course lab out",
}

// otherFlags groups the flags that several commands share.
var otherFlags = []cli.FlagGroup{
	{Title: "Scenario", Names: strings.Fields("nodes duration network latency loss drift protocol set")},
	{Title: "Sites", Names: strings.Fields("sites rtt leader clients")},
	{Title: "Faults", Names: strings.Fields("crash partition failures also pauses partitions duplicates late byzantine")},
	{Title: "Systems of services", Names: strings.Fields("slo slow for load spans")},
	{Title: "Output", Names: strings.Fields("out json data-only junit github verbose")},
}

// help prints the help of a command. "help COMMAND" also prints the explanation that --help leaves out.
func (c *command) help(cmd *cobra.Command, _ []string) {
	if !cmd.HasParent() {
		c.mainHelp(cmd)
		return
	}
	var groups []cli.FlagGroup
	if common, ok := commonFlags[strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")]; ok {
		groups = append([]cli.FlagGroup{{Title: "Common flags", Names: strings.Fields(common)}}, otherFlags...)
	}
	c.PrintHelp(cmd, groups, !cmd.Flags().Changed("help"))
}

func (c *command) mainHelp(root *cobra.Command) {
	c.Say("Lightcone is a deterministic simulator for distributed protocols.")
	fmt.Fprintf(c.Out, "\nExamples:\n%s\n", root.Example)
	var first, others cli.Table
	for _, name := range firstCommands {
		cmd, _, _ := root.Find([]string{name})
		first.Row(name, cmd.Short)
	}
	for _, group := range root.Groups() {
		var names []string
		for _, cmd := range root.Commands() {
			if cmd.GroupID == group.ID && !slices.Contains(firstCommands, cmd.Name()) {
				names = append(names, cmd.Name())
			}
		}
		others.Row(group.Title, strings.Join(names, ", "))
	}
	c.PrintTitled("Common commands", first)
	c.PrintTitled("Other commands", others)
	fmt.Fprintln(c.Out)
	c.Say("Exit codes: 0 pass; 1 a check failed; 2 invalid command line or scenario; 3 nondeterminism; 4 limit reached or undecided.")
	fmt.Fprintf(c.Out, "For examples and flags: %s COMMAND --help\n", c.Name)
}

// examples holds the examples in each command's help, by command name.
var examples = map[string]string{
	"test": `  lightcone test ./... --runs 100
  lightcone test ./store --race --hunt 10m
  lightcone test ./store --run TestFlush --seed 7`,
	"run": `  lightcone run raft --nodes 5 --network wan --crash leader@10s+5s
  lightcone run quorum --network async --set params.read=1 --set params.write=1
  lightcone run idle --nodes 2 --drift 50ppm,-50ppm
  lightcone run three-tier
  lightcone run raft-hunt --seed 7 --set network.loss=0.1
  lightcone run shop.yaml --verbose --out out/shop`,
	"hunt": `  lightcone hunt raft-hunt --runs 1000
  lightcone hunt raft-hunt --swarm --budget 1m
  lightcone hunt scenario.yaml --seeds 1..500 --keep-going`,
	"replay": `  lightcone replay out/raft-hunt-7/repro.json
  lightcone replay out/raft-hunt-7/repro.json --verbose`,
	"explore": `  lightcone explore two-phase-commit --crashes 1
  lightcone explore scenario.yaml --set nodes=3 --losses 2 --time 1m`,
	"check": `  lightcone check out/kv-hunt-1/history.jsonl
  lightcone check history.edn --checks linearizable --out out/counterexample`,
	"new": `  lightcone new mylock
  lightcone new mypaxos --from paxos --module example.com/mypaxos
  lightcone new --library hunt`,
	"sweep": `  lightcone sweep raft --crash leader --vary network.latency=1ms,20ms,100ms
  lightcone sweep pingpong-loss
  lightcone sweep three-tier --vary services.db.queue=4,12,28 --metric latency_p99 --metric error_rate
  lightcone sweep shop.yaml --seeds 100 --out out/after`,
	"compare": `  lightcone compare primary-backup quorum raft --crash leader
  lightcone compare raft etcdraft --nodes 5 --network wan --partition leader@20s+10s
  lightcone compare etcd patroni --crash leader
  lightcone compare out/before out/after
  lightcone compare out/before out/after --metric latency_p99 --only-differences`,
	"import": `  lightcone import traces.json
  lightcone import exports/ --out shop.yaml --workers 16 --workers db=4 --sampling 1%`,
	"plan": `  lightcone plan pingpong-loss --seeds 10000 --out out/shards
  lightcone run out/shards --shard 0/8
  lightcone merge out/shards
  lightcone plan raft-hunt --hunt --runs 100000 --out out/hunt
  lightcone plan ./store --hunt --run TestStore --runs 100000 --out out/store`,
	"merge": `  lightcone merge out/shards
  lightcone merge out/shards --out out/results`,
	"trace": `  lightcone trace raft --crash leader
  lightcone trace raft-elections --to 1s
  lightcone trace raft-hunt --seed 7 --from 2s --to 3s --format svg --out raft.svg`,
	"plot": `  lightcone plot out/pingpong-loss --x loss --y pings_per_round
  lightcone plot out/load --x-metric throughput --y latency_p50 --by nodes
  lightcone plot out/shop --y latency_p99 --kind ccdf --by policy --where loss=0.1 --out tail.png`,
	"list": `  lightcone list primary-backup
  lightcone list keys clients.workload
  lightcone list studies
  lightcone list faults
  lightcone list metrics --json`,
	"schema": `  lightcone schema > scenario.schema.json`,
	"serve": `  lightcone serve
  lightcone serve --scenario shop.yaml --port 8080`,
	"page": `  lightcone page site
  lightcone page site --scenario shop.yaml`,
	"classics": `  lightcone classics
  lightcone classics paxos two-phase-commit --runs 50`,
	"maelstrom": `  lightcone maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10
  lightcone maelstrom test -w broadcast --bin ./node --node-count 5 --time-limit 20 --rate 10 --nemesis partition`,
	"lab": `  lightcone lab pack course
  lightcone lab grade submissions --course course/teacher/course.json`,
	"lab new": `  lightcone lab new timeouts
  lightcone lab new locks --go`,
	"lab pack": `  lightcone lab pack course --roster class.csv
  lightcone lab pack course --lab 1,3,./timeouts
  lightcone lab pack week5 --lab 8,election --course course/teacher/course.json`,
	"lab grade": `  lightcone lab grade submissions --course course/teacher/course.json --out grades
  lightcone lab grade submissions --lab 3 --assignment "Lab 3: vector clocks" --seeds 1001..1020
  lightcone lab grade election.go`,
	"bugs": `  lightcone bugs raft
  lightcone bugs contention --bug no-check --swarm --out out/bugs`,
}
