"""Predictions and exercises of the labs.

    lab = Lab(1, student="ada")        # the exercises of checks/lab01.py, with this student's parameters
    lab.predict(doubles=...)           # what waits for it stays locked until ... is replaced
    @lab.after("doubles")              # runs the function below at once, or says that it is locked
    lab.task(1)                        # shows the student's parameters for an exercise
    lab.check(1, answer_1)             # the answer against its properties, over seeds

An exercise is a function in checks/labNN.py: it takes the answer, a Report, the seeds and its parameters, and says on the report
what must always hold and what must be seen at least once, each with the run that shows it.
"""

import base64
import dataclasses
import functools
import html
import importlib
import importlib.util
import json
import numbers
import os
import pathlib
import types

from labkit import feedback, variants, wire

PUBLIC = range(1, 21)  # the seeds of an exercise, unless the instructor chooses others

ANSWERED = "there is an answer"

CHECKED = "application/vnd.lightcone.check+json"  # the output of a check, for whoever reads an executed notebook


class Invalid(Exception):
    """The answer is not of the form that the exercise asks for."""


@dataclasses.dataclass
class Line:
    """One property of an exercise."""

    property: str
    mode: str  # always, or sometimes
    held: bool
    seen: int = 0  # runs that it was judged on
    detail: str = ""
    replay: str = ""


class Report:
    """What an exercise found out about an answer."""

    def __init__(self, exercise, about):
        self.exercise, self.about, self.lines = exercise, about, {}
        self.hints, self.diagram = [], None  # for a wrong answer
        self._evidence = {}  # by property: the run that contradicts the answer, and the part of it to draw

    def always(self, name, holds, run=None, detail="", window=None):
        """It must hold in every run; the first that breaks it is shown. window has the options of Run.drawn, or is a function
        that returns them; {"file": NAME} shows an image from the run's results instead."""
        line = self.lines.setdefault(name, Line(name, "always", True))
        line.seen += 1
        if line.held and not holds:
            self._show(line, False, run, detail)
            self._evidence[name] = run, window

    def sometimes(self, name, holds, run=None, detail="", window=None):
        """It must be seen in some run; the first that shows it is named. If none does, the first run is drawn."""
        line = self.lines.setdefault(name, Line(name, "sometimes", False))
        line.seen += 1
        self._evidence.setdefault(name, (run, window))
        if not line.held and holds:
            self._show(line, True, run, detail)

    def illustrate(self):
        """Draw the first run that contradicts the answer."""
        failed = sorted((line for line in self.lines.values() if not line.held), key=lambda line: line.mode)
        for line in failed:
            run, window = self._evidence.get(line.property, (None, None))
            if run is None:
                continue
            window = dict((window() if callable(window) else window) or {})
            image = run.image(window["file"]) if "file" in window else run.drawn("svg", **{"client_lanes": True} | window).encode()
            kind = "png" if image.startswith(b"\x89PNG") else "svg+xml"
            self.diagram = {"source": f"data:image/{kind};base64,{base64.b64encode(image).decode()}",
                            "caption": f"An example with other numbers: {run.about}." if isinstance(run, Example)
                            else f"The run with seed {run.seed}, for the requirement: {line.property}."}
            return

    @staticmethod
    def _show(line, held, run, detail):
        line.held, line.detail = held, str(detail)
        if isinstance(run, Example):
            line.detail, line.replay = f"{line.detail}; try your method on this example: {run.about}", run.replay
        elif run is not None:
            where = f"seed {run.seed}" if hasattr(run, "seed") else ""
            line.detail, line.replay = ": ".join(filter(None, [where, line.detail])), run.replay

    @property
    def passed(self):
        lines = self.lines.values()
        return bool(lines) and all(line.held for line in lines)

    def failed(self):
        """The names of the properties that fell, or were never seen."""
        return [line.property for line in self.lines.values() if not line.held]

    def data(self):
        hidden = {} if self.passed else {"detail": "", "replay": ""}  # as in text
        lines = [dataclasses.asdict(line) | (hidden if line.held else {}) for line in self.lines.values()]
        return {"exercise": self.exercise, "passed": self.passed, "lines": lines}

    def feedback(self):
        """Return data(), with the hints and the diagram."""
        return self.data() | {"about": self.about, "hints": self.hints, "diagram": self.diagram}

    @classmethod
    def restored(cls, data):
        """Return the Report whose feedback() is data."""
        report = cls(data["exercise"], data["about"])
        report.lines = {line["property"]: Line(**line) for line in data["lines"]}
        report.hints, report.diagram = data["hints"], data["diagram"]
        return report

    def text(self):
        rows = [f"exercise {self.exercise}: {'pass' if self.passed else 'not yet'}: {self.about}"]
        for line in self.lines.values():
            where = f" (in {'all' if line.mode == 'always' else 'one or more'} of {line.seen} cases)" if line.seen > 1 else ""
            rows.append(f"  {'met' if line.held else 'NOT MET':8} {line.property}{where}")
            # Until the answer passes, the runs behind the requirements that it meets could give the rest away.
            if self.passed or not line.held:
                rows += [row for text in (line.detail, line.replay) if text and (row := f"           {text}") not in rows]
        return "\n".join(rows)

    def show(self):
        from IPython.display import display
        tried = ANSWERED not in self.lines
        page = f"<pre>{html.escape(self.text())}</pre>{feedback.diagram(self.diagram)}{feedback.hints(self.hints, tried)}"
        text = self.text() + (f"\nhint: {self.hints[0]}" if self.hints and tried else "")
        display({CHECKED: self.data(), "text/html": page, "text/plain": text}, raw=True)


class Hint(str):
    """A hint for some parts of an exercise. A part is given by words from the names of its requirements."""

    def __new__(cls, text, *parts):
        hint = super().__new__(cls, text)
        hint.parts = parts
        return hint


def _useful(hints, report):
    """Return the hints for a wrong answer, without those for the parts that are right."""
    def is_needless(hint):
        parts = getattr(hint, "parts", ())
        lines = [line for line in report.lines.values() if any(words in line.property for words in parts)]
        return bool(lines) and all(line.held for line in lines)
    useful = [hint for hint in hints if not is_needless(hint)]
    return [str(hint) for hint in useful or hints]


def exercise(about, points, hints=(), levels=None, task="", prediction=False):
    """Marks a function of checks/labNN.py as an exercise: exercise_1, exercise_2, ...

    hints go from a nudge to the method, and never state the answer. A Hint is left out if its part of the answer is right. levels is a
    list of variants.LEVELS dicts, of which each student gets one as keyword arguments; names that start with an underscore are not
    shown. Without levels, all students have the same exercise. task is Markdown that states the parameters: a format string, or a
    function that takes them. prediction says that the answer can be read off the run that checks it, so a wrong answer gets no command
    to replay that run, only that of an Example.
    """
    def mark(function):
        function.about, function.points, function.hints, function.levels, function.task = about, points, list(hints), levels, task
        function.prediction = prediction
        return function
    return mark


@functools.cache
def _bound(function, level, points):
    """Return an exercise with one level's parameters, or with its default parameters if level is None."""
    parameters = {} if level is None else function.levels[level]
    bound = functools.partial(function, **parameters)
    given = {name: value for name, value in parameters.items() if not name.startswith("_")}
    task = "" if level is None else function.task(**given) if callable(function.task) else function.task.format(**given)
    vars(bound).update(about=function.about, points=points, hints=function.hints, given=given, task=task, prediction=function.prediction)
    return bound


def assigned(lab, variant):
    """Return the exercises of one variant of a lab, as attributes exercise_1, exercise_2, ...

    The variant None is version 1 of the lab, which was the same for all students. Its module lists it in VERSION_1 as (function, points).
    """
    module = importlib.import_module(f"checks.lab{lab:02d}")
    functions = {n: getattr(module, f"exercise_{n}") for n in exercises(module)}
    if variant is None:
        want(hasattr(module, "VERSION_1"), f"Lab({lab})", f'Lab({lab}, student="your id")')
        bound = {n: _bound(function, None, points) for n, (function, points) in enumerate(module.VERSION_1, 1)}
    else:
        bound = {n: _bound(f, variants.level(variant, n) if f.levels else None, f.points) for n, f in functions.items()}
    return types.SimpleNamespace(**{f"exercise_{n}": function for n, function in bound.items()})


def grade(module, number, answer, seeds=PUBLIC):
    """The Report of an answer."""
    function = getattr(module, f"exercise_{number}")
    report = Report(number, function.about)
    try:
        if answer is ...:
            report.always(ANSWERED, False, detail="replace the ... in the cell above")
        else:
            function(wire.plain(answer), report, seeds)
            report.illustrate()
    except Invalid as problem:
        report.always("the answer has the required form", False, detail=problem)
    except OSError:  # such as a full disk, which is not the student's fault
        raise
    except Exception as problem:  # the command's refusal of a setting is an answer too
        if type(problem).__name__ == "Refused":
            report.always("the command accepts the answer", False, detail=problem)
        else:
            report.always("the answer can be checked", False, detail=f"{type(problem).__name__}: {problem}")
    if function.prediction and not report.passed:
        for line in report.lines.values():
            if not isinstance(report._evidence.get(line.property, [None])[0], Example):
                line.replay = ""
    report.hints, report._evidence = [] if report.passed else _useful(function.hints, report), {}
    return report


class Checker:
    """Checks the answers to one variant of a lab, in this process. labkit.remote.Checker has the same methods."""

    def __init__(self, lab, variant):
        self.exercises = assigned(lab, variant)

    def outline(self):
        """Return what a student may know about each exercise, by number."""
        functions = {n: getattr(self.exercises, f"exercise_{n}") for n in exercises(self.exercises)}
        return {n: {key: getattr(function, key) for key in ("about", "points", "given", "task")} for n, function in functions.items()}

    def check(self, exercise, answer, seeds):
        return grade(self.exercises, exercise, answer, seeds).feedback()


def course():
    """Return the course that this folder was packed for."""
    file = pathlib.Path(__file__).resolve().with_name(variants.FILE)
    return variants.Course.read(file) if file.exists() else variants.Course()


def _checker(lab, student):
    """Return the checker for a student's variant. Only a clone has the checks; the student folder asks the command."""
    if student is None:
        want(importlib.util.find_spec("checks"), f"Lab({lab})", f'Lab({lab}, student="your id")')
        return Checker(lab, None)
    want(isinstance(student, str), student, 'your student id in quotes, such as student="s1234567"')
    taught = course()
    if not student.strip():
        print("These are practice parameters. To earn points, put your student id between the quotes and run this cell again.")
    elif taught.students and taught.place(student) is None:
        print(f"{student!r} is not in the class list. Check the spelling, try your login, email address or student number,")
        print("or ask your teacher: answers for another id earn few points.")
    if importlib.util.find_spec("checks"):
        return Checker(lab, taught.variant(lab, student))
    return importlib.import_module("labkit.remote").Checker(lab, taught.variant(lab, student))


def want(holds, got, wanted):
    """Refuse an answer that has not the form that is asked for."""
    if not holds:
        raise Invalid(f"got {got!r}, want {wanted}")


def want_settings(answer, allowed):
    """An answer that is a dict of settings, of these keys only."""
    want(isinstance(answer, dict) and answer, answer, "a dict of settings, such as {'network.loss': 0.1}")
    for key in answer:
        want(key in allowed, key, f"only these settings: {', '.join(allowed)}")
    return answer


def whole(value):
    """Whether it is a whole number, of Python or out of a table."""
    return isinstance(value, numbers.Integral) and not isinstance(value, bool)


def want_pair(answer, wanted):
    """An answer that is a pair of whole numbers, such as event numbers."""
    want(isinstance(answer, (tuple, list)) and len(answer) == 2 and all(map(whole, answer)), answer, wanted)
    return tuple(answer)


def want_set(answer, wanted):
    """An answer that is some whole numbers in any order, such as event numbers."""
    want(isinstance(answer, (set, frozenset, list, tuple)) and all(map(whole, answer)), answer, wanted)
    return set(answer)


class Undisclosed:
    """A run with settings that are nearer to the right answer than the student's. It is drawn, but its command is not shown."""

    replay = ""

    def __init__(self, run):
        self._run = run

    def __getattr__(self, name):
        return getattr(self._run, name)


class Example:
    """A run with other numbers than the student's, on which they can try their method. about gives those numbers."""

    def __init__(self, name, settings, about, seed=1):
        import lightcone
        self.about = about
        self._run = lightcone.Row({"seed": seed, "failed": ""}, name, settings)  # simulated only if it is drawn

    def __getattr__(self, name):
        return getattr(self._run, name)


def too(value, target):
    """Say on which side of the right value an answer lies, without giving that value away."""
    return f"{value:.6g} is too {'high' if value > target else 'low'}"


def want_number(answer, low, high):
    want(isinstance(answer, numbers.Real) and not isinstance(answer, bool) and low <= answer <= high, answer, f"a number from {low} to {high}")
    return answer


class Lab:
    """One lab: its predictions, and what its exercises came to."""

    def __init__(self, number, student=None):
        """student selects the parameters. Without it, this is version 1 of the lab."""
        self.number = number
        self._checker = _checker(number, student)
        self._outline = self._checker.outline()
        if student is None:
            self.module = importlib.import_module(f"checks.lab{number:02d}")
        self.predictions, self.reports = {}, {}
        first, last = map(int, os.environ.get("LIGHTCONE_SEEDS", "1..20").split(".."))
        self.seeds = range(first, last + 1)

    def _listed(self, number):
        want(number in self._outline, number, f"the number of an exercise, from 1 to {len(self._outline)}")
        return self._outline[number]

    def given(self, number):
        """Return this student's parameters for an exercise, as attributes."""
        return types.SimpleNamespace(**self._listed(number)["given"])

    def task(self, number):
        """Show this student's parameters for an exercise."""
        from IPython.display import display
        text = self._listed(number)["task"]
        display({"text/markdown": text, "text/plain": text}, raw=True)

    def predict(self, **guesses):
        """Store what is predicted; a guess of ... keeps what waits for it locked."""
        self.predictions.update({name: guess for name, guess in guesses.items() if guess is not ...})
        for name in guesses:
            print(f"{name}: {'stored: ' + json.dumps(self.predictions[name], default=str) if name in self.predictions else 'replace the ... by what you expect'}")

    def after(self, *names):
        """Run the function below it, once all these are predicted, or solved: after("exercise 1")."""
        def reveal(function):
            missing = [name for name in names if name not in self.predictions]
            if missing:
                print(f"locked until you have provided: {', '.join(missing)}")
            else:
                function()
        return reveal

    def compare(self, name, measured, unit="", low=None, high=None, surprise=None):
        """The prediction beside what was measured, and a run that shows it."""
        interval = f" (95 %: {low:.4g} .. {high:.4g})" if low is not None else ""
        print(f"{name}: you said {self.predictions[name]}, measured {measured:.4g}{interval} {unit}".rstrip())
        if surprise is not None:
            print(f"look at seed {surprise.seed}: {surprise.replay}")

    def check(self, number, answer):
        """Check the answer of an exercise, and show what holds and what does not."""
        self._listed(number)
        report = Report.restored(self._checker.check(number, answer, self.seeds))
        self.reports[number] = report
        if report.passed:
            self.predictions[f"exercise {number}"] = "solved"
        report.show()

    def score(self):
        """What all exercises of the lab came to."""
        total = won = 0
        for number, listed in self._outline.items():
            points = listed["points"] if number in self.reports and self.reports[number].passed else 0
            total, won = total + listed["points"], won + points
            print(f"exercise {number}: {points} of {listed['points']} points: {listed['about']}")
        print(f"together: {won} of {total} points")


def exercises(module):
    """The numbers of the exercises of a module of checks."""
    return sorted(int(name.removeprefix("exercise_")) for name in vars(module) if name.startswith("exercise_"))
