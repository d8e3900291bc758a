#!/usr/bin/env python3
"""Test the lab on exactly-once requests: its README, and the grades of right and wrong answers. make notebooks runs this file."""

import json
import pathlib
import re
import shutil
import unittest

from test_own_labs import Instructor

HERE = pathlib.Path(__file__).resolve().parent
SOLUTIONS = HERE / "solutions" / "once"
SOLVED = (SOLUTIONS / "once.go").read_text()
README = (HERE / "once" / "README.md").read_text()
CORRECT = {"solved": SOLVED} | {file.name.removesuffix(".go.txt"): file.read_text()
                                for file in SOLUTIONS.glob("testdata/correct/*.go.txt")}


def edit(text, *pairs):
    for old, new in pairs:
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    return text


PERSIST, RESPOND = 'env.Persist("state", s.state)', "env.Send(from, s.state.Latest[from])"
RECALL, IS_NEW = "s.state = saved.(state)", "r.Number > s.state.Latest[from].Number"
TWICE, FOREIGN, STUCK = "no request takes effect twice", "a response belongs to its request", "every request gets a response"
IN_MEMORY = edit(SOLVED, (PERSIST, ""))
FORGET = """id, number := sim.NodeID(tag.([2]int)[0]), tag.([2]int)[1]
if s.state.Latest[id].Number == number { s.state.Latest = maps.Clone(s.state.Latest); delete(s.state.Latest, id) }"""
FIELD = "\twaiting bool\n"

# Each wrong answer has the number of stages that it passes, and what the first stage that it fails must say.
WRONG = {
    "blank": ((HERE / "once" / "once.go").read_text(), 0, STUCK),
    "the-ledger-before": (edit(SOLVED, ("Ledger: s.state.Ledger}", "Ledger: s.state.Ledger[:len(s.state.Ledger)-1]}")), 0, FOREIGN),
    "a-ledger-each": (edit(SOLVED, ("Ledger: s.state.Ledger}", "Ledger: s.state.Latest[from].Ledger + r.Item}")), 0, "only grows"),
    "global": (edit(IN_MEMORY, ("\tstate state\n", "\t*shared\n"), ("s.state.Latest = map[sim.NodeID]response{}",
                    "s.shared = &disk; if env.Incarnation() == 0 { s.state = state{Latest: map[sim.NodeID]response{}} }"))
               + "type shared struct{ state state }\nvar disk shared\n", 0, "package variable disk"),
    "waits-out-the-faults": (edit(SOLVED, ("\tc.send(env)\n}\n\nfunc", '\tenv.After(56*time.Second, "start")\n}\n\nfunc')), 0,
                             "before the faults end"),
    "table-by-item": (SOLVED.replace("Latest[from]", "Latest[r.Item]").replace("map[sim.NodeID]response", "map[string]response"),
                      0, FOREIGN),
    "never-retries": ((SOLUTIONS / "_wrong" / "never-retries.go").read_text(), 1, STUCK),
    "gives-up": (edit(SOLVED, (FIELD, FIELD + "tries int\n"), ("c.waiting = true", "c.waiting = true; c.tries = 0"),
                      ("env.Send(server, c.latest)", "if c.tries++; c.tries > 10 { return }; env.Send(server, c.latest)")), 1, STUCK),
    "no-table": (edit(SOLVED, (IS_NEW, "true")), 1, TWICE),
    "silent-on-retries": (edit(SOLVED, (RESPOND, ""), (PERSIST, f"{PERSIST}; {RESPOND}")), 1, STUCK),
    "the-ledger-now": (edit(SOLVED, (RESPOND, "env.Send(from, response{r.Number, s.state.Ledger})")), 1, FOREIGN),
    "any-other-number": (edit(SOLVED, (IS_NEW, IS_NEW.replace(">", "!="))), 2, TWICE),
    "any-response": (edit(SOLVED, (" || r.Number != c.latest.Number", "")), 2, FOREIGN),
    "done-twice": (edit(SOLVED, ("!c.waiting || ", "")), 2, "one response per request"),
    "forgets": (edit(SOLVED, (PERSIST, f"{PERSIST}; env.After(5*time.Second, [2]int{{int(from), r.Number}})"),
                     ("tag any) {}", f"tag any) {{ {FORGET} }}")), 2, TWICE),
    "in-memory": (IN_MEMORY, 3, f"{FOREIGN}|only grows"),
    "table-in-memory": (edit(SOLVED, (RECALL, "s.state.Ledger = saved.(state).Ledger")), 3, TWICE),
    "responds-first": (edit(SOLVED, (RESPOND, ""), (PERSIST + "\n\t}", f"{RESPOND}; {PERSIST} }} else {{ {RESPOND} }}")), 3,
                       f"{FOREIGN}|only grows"),
    "two-writes": (edit(SOLVED, (PERSIST, f'env.Persist("ledger", s.state.Ledger); {PERSIST}'),
                        (RECALL, RECALL + '}; if saved, ok := env.Recall("ledger"); ok { s.state.Ledger = saved.(string)')), 3, TWICE),
}


class Once(Instructor):
    def grade(self, handins, options=""):
        """Return the exercises of each hand-in's result."""
        for name, text in handins.items():
            self.write(f"in/{name}.go", text)
        self.shell(f"lightcone lab grade in --out grades {options}")
        return {name: json.loads(self.read(f"grades/results/{name}.json"))["exercises"] for name in handins}

    def test_it_is_verified_like_an_instructors_lab(self):
        shutil.copytree(HERE / "once", self.root / "copy/once")
        shutil.copytree(SOLUTIONS, self.root / "copy/solutions/once")
        self.assertIn("the solution earns 100 points", self.shell("lightcone lab pack course --lab copy --no-gradescope"))

    def test_correct_designs(self):
        self.assertEqual(len(CORRECT), 4)
        for name, exercises in self.grade(CORRECT, "--seeds 1..100").items():
            self.assertEqual([e["points"] for e in exercises], [10, 30, 30, 30], f"{name}: {[e['lines'] for e in exercises]}")

    def test_wrong_answers(self):
        for name, exercises in self.grade({name: wrong[0] for name, wrong in WRONG.items()}).items():
            with self.subTest(name):
                _, passes, says = WRONG[name]
                self.assertEqual([e["passed"] for e in exercises], [stage < passes for stage in range(4)])
                self.assertRegex(exercises[passes]["lines"][0]["detail"], says)
        self.assertRegex(self.read("grades/scores.csv"), '"global",.*no exercise passes.*package variable disk')

    def test_the_readme(self):
        self.shell("lightcone lab pack course --lab once --no-gradescope")
        go_test = "cd course/student/notebooks/once && GOFLAGS='-trimpath -vet=off' "
        self.write("course/student/notebooks/once/once.go", WRONG["no-table"][0])
        output = self.shell(go_test + "go test -run Loss", status=1)
        for line in re.search(r"(?s)```text\n(.*?)\n```", README)[1].splitlines():
            self.assertIn(line.strip(), output + "...")
        self.assertNotRegex(output, r"started \d|responses (gains|len)")  # the test's own variables
        self.write("course/student/notebooks/once/once.go", SOLVED)
        for command in re.findall(r"(?m)^go test.*", README):
            self.assertIn("PASS", self.shell(go_test + command))
        tests = (HERE / "once" / "once_test.go").read_text()
        self.assertEqual(re.findall(r"-run (\w+) +# (\d+) points", README), re.findall(r"// Test(\w+) is worth (\d+)", tests))


if __name__ == "__main__":
    unittest.main()
