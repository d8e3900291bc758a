package command_test

import (
	"fmt"
	"log"
	"os"
	"os/exec"

	"lightcone/cmd/command"
	"lightcone/protocols/pingpong"
)

// A main function of one line gives you every command, for your own protocol too.
func ExampleMain() {
	mine := pingpong.Protocol() // stands in for your own declaration
	mine.Name = "mine"
	main := func() { command.Main(mine) }

	goRun(main, "run", "mine")
	// Output:
	// mine  seed 1  pass
	// 2 nodes; delays of 500µs..1.5ms in order, 10 % loss; 10s
	//
	//   metric           value  unit
	//   rounds           10     rounds
	//   pings per round  1      messages
	//
	// 3 checks passed: every completed round had a ping; and 2 more
	// digest 44b914d5a5408495  events 22  virtual time 10s
	// open: out/mine-1/report.html  (--verbose prints more)
}

// goRun stands in for "go run . args". Main exits, so it runs in a child process, which repeats the example.
func goRun(main func(), args ...string) {
	const isChild = "LIGHTCONE_EXAMPLE_CHILD"
	if os.Getenv(isChild) != "" {
		os.Args = append([]string{"lightcone"}, args...)
		os.Stdout = os.Stderr // package testing holds back an example's standard output
		main()
	}
	self, err := os.Executable()
	if err != nil {
		log.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "example") // for the report
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	child := exec.Command(self, "-test.run=^ExampleMain$")
	child.Dir = dir
	child.Env = append(os.Environ(), isChild+"=1")
	child.Stderr = os.Stdout
	if err := child.Run(); err != nil {
		fmt.Println(err)
	}
}
