"""Calls the command lightcone, reads what it wrote, and shows it. Nothing here simulates anything.

    import lightcone as lc
    r = lc.run("missing-reply", {"network.loss": 0.2}, seed=4)   # notebooks/scenarios/missing-reply.yaml
    r.picture("The reply to the first request is lost", to="400ms")
    r.value("commands")
    t = lc.sweep("missing-reply", {"network.loss": [0.1, 0.2]}, seeds=30)
    lc.availability("series(0.99, 0.99)")["summary"]["availability"]

The command is $LIGHTCONE. Otherwise a clone builds it, and a student folder finds it in that folder or on the PATH.
What it refuses is raised as Refused with its own words.
Links open the page at $LIGHTCONE_PAGE, or that of lightcone serve. Exercises and predictions are in labs.py.
"""

import base64
import concurrent.futures
import functools
import html
import io
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import urllib.parse
import weakref
import zlib

import matplotlib
import matplotlib.figure
import pandas

HERE = pathlib.Path(__file__).resolve().parent
SCENARIOS = HERE / "scenarios"
DEFAULTS = SCENARIOS / "defaults.txt"  # in a packed course: the version that first packed it
SERVED = "http://127.0.0.1:8417/"  # by lightcone serve

_results = tempfile.TemporaryDirectory(prefix="lightcone-")  # what runs write; gone when the kernel ends
_workers = concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1)

PASSED, FAILED, UNDECIDED = 0, 1, 4  # exit codes that are results; the others are refusals


class Refused(Exception):
    """The command refused its arguments or the scenario; the text is the command's."""

    def _render_traceback_(self):
        return [str(self)]


@functools.cache
def command():
    """The path of the command. A clone builds it once for each kernel (Go does nothing if nothing has changed)."""
    if os.environ.get("LIGHTCONE"):
        return os.environ["LIGHTCONE"]
    if not (HERE.parent / "cmd" / "lightcone").is_dir():
        name = "lightcone.exe" if os.name == "nt" else "lightcone"  # PATHEXT may list .PY, which would find this file
        found = shutil.which(name, path=os.pathsep.join([str(HERE.parent), os.environ.get("PATH", "")]))
        if not found:
            raise Refused(f"the lightcone command is not on the PATH; install it as {HERE.parent / 'README.md'} describes, and restart Jupyter")
        return os.path.abspath(found)
    if not shutil.which("go"):
        raise Refused("notebooks: go was not found; install Go 1.26 or later, or set $LIGHTCONE to the lightcone command")
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "lightcone"
    built = subprocess.run(["go", "build", "-o", cache / "lightcone", "./cmd/lightcone"], cwd=HERE.parent, capture_output=True, text=True)
    if built.returncode:
        raise Refused(built.stderr)
    return str(cache / "lightcone")


def call(*arguments):
    """Standard output of the command with these arguments. A property that falls is a result, not an error."""
    done = subprocess.run([command(), *map(str, arguments)], cwd=HERE.parent, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8")
    if done.returncode not in (PASSED, FAILED, UNDECIDED):
        raise Refused(done.stderr.strip())
    return done.stdout


def words(value):
    """A value as the command reads it: True is true, lists and maps are YAML on one line."""
    return value if isinstance(value, str) and value else json.dumps(value)


@functools.cache
def _defaults(name):
    """Return the setting with which a later command runs a scenario as it did when the course was packed, if one is needed."""
    if not DEFAULTS.exists():
        return {}
    file = HERE.parent / _scenario(name)
    has_its_own = file.is_file() and re.search(rb"(?m)^defaults:", file.read_bytes())
    version = DEFAULTS.read_text(encoding="utf-8").strip()
    if has_its_own or version in call("--version").split():
        return {}
    return {"defaults": version}


def _overrides(name, settings):
    return [part for key, value in (_defaults(name) | settings).items() for part in ("--set", f"{key}={words(value)}")]


def _scenario(name):
    file = SCENARIOS / f"{name}.yaml"
    return file.relative_to(HERE.parent).as_posix() if file.exists() else name  # else a study of the command's


def _packed(text):
    return base64.urlsafe_b64encode(zlib.compress(text)).decode().rstrip("=")


def _nanoseconds(duration):
    """Of a duration as the command reads it, such as 1m2.5s."""
    units = {"ns": 1, "us": 10**3, "µs": 10**3, "ms": 10**6, "s": 10**9, "m": 60 * 10**9, "h": 3600 * 10**9}
    part = rf"(\d+\.?\d*|\.\d+)({'|'.join(units)})"
    if not re.fullmatch(f"0|({part})+", str(duration)):
        raise Refused(f"notebooks: the time is {duration!r}, want a duration such as '150ms'")
    return sum(round(float(number) * units[unit]) for number, unit in re.findall(part, str(duration)))


def read_csv(file):
    """A table of the command. Only an empty cell is a value that is missing."""
    table = pandas.read_csv(file, keep_default_na=False, na_values=[""])
    named = table.select_dtypes("object").columns
    kept = r"^'(?='*([=+@-]|(N/?A|n/a|NULL|null|NaN|nan|None|<NA>|#.*|1\.#.*)$))"  # the apostrophe is for spreadsheets and pandas
    plain = {"regex": True, "to_replace": kept, "value": ""}
    table[named] = table[named].replace(**plain)
    return table.rename(columns=lambda header: re.sub(plain["to_replace"], "", header))


class Run:
    """One run: what the command wrote to its results directory."""

    def __init__(self, name, settings, seed):
        self.name, self.settings, self.seed = name, dict(settings), seed
        self._chosen = [_scenario(name), "--seed", str(seed), *_overrides(name, settings)]
        parent = tempfile.mkdtemp(dir=_results.name)
        weakref.finalize(self, shutil.rmtree, parent, ignore_errors=True)
        self.directory = pathlib.Path(parent) / "run"
        self.summary = json.loads(call("run", *self._chosen, "--out", self.directory, "--json", "--data-only"))
        self.digest = self.summary["digest"]

    @property
    def replay(self):
        """The line that runs it again."""
        return "lightcone run " + shlex.join(self._chosen)

    def measure(self, name):
        """A measure with its interval, as the command gives it: value, unit, low, high, n, expected, agrees."""
        for m in self.summary["measures"]:
            if m["name"] == name:
                return m
        raise KeyError(f"metric is {name!r}, want one of {[m['name'] for m in self.summary['measures']]}")

    def value(self, name):
        return self.measure(name)["value"]

    def verdict(self, name):
        """A verdict: name, verdict (pass, violation, ...), detail."""
        for v in self.summary["verdicts"]:
            if v["name"] == name:
                return v
        raise KeyError(f"verdict is {name!r}, want one of {[v['name'] for v in self.summary['verdicts']]}")

    def holds(self, name):
        return self.verdict(name)["verdict"] == "pass"

    @functools.cached_property
    def trace(self):
        """The events of the run, a table: id, kind, node, from, to, link (what caused it), value, text; and in ns true time t,
        the node's own clock local, and its wall clock, wall."""
        rows = [json.loads(line) for line in (self.directory / "trace.jsonl").read_bytes().splitlines()]
        rows = [e for e in rows if "kind" in e]  # without the lines for the whole
        for e in rows:  # a clock that is right is not written down
            e.setdefault("wall", e.setdefault("local", e["t"]))
        table = pandas.DataFrame(rows)
        return table.astype({column: "Int64" for column in table.columns.intersection(["id", "t", "local", "wall", "node", "from", "to", "k", "link", "at"])})

    @functools.cached_property
    def history(self):
        """What clients asked for and were told, a table: client, op, key, value, result, outcome, invoke, return."""
        rows = [json.loads(line) for line in (self.directory / "history.jsonl").read_bytes().splitlines()[1:]]
        return pandas.DataFrame(rows)

    def events(self, kind, **columns):
        """The events of one kind, and of these columns, such as node=0 or type="kv.Request"."""
        t = self.trace[self.trace["kind"] == kind]
        for column, value in columns.items():
            t = t[t[column.rstrip("_")] == value]  # from_ is the column from
        return t

    def cause(self, event):
        """The number of the event that caused an event (sent the message, set the timer); None if none did, or there is no such event."""
        links = self.trace.loc[self.trace["id"] == event, "link"].dropna()
        return int(links.iloc[0]) if len(links) else None

    def csv(self, file):
        return read_csv(self.directory / file)

    def drawn(self, format, **window):
        """The space-time diagram: svg, text and others; window is from, to, as, time, events, all, as in lightcone trace."""
        if format == "text":
            window = {"all": True} | window
        flags = [f"--{key.rstrip('_').replace('_', '-')}={value}" for key, value in window.items()]
        return call("trace", *self._chosen, "--format", format, *flags)

    def link(self, at=None):
        """The address of this run in the page, at a moment such as "3.2s"; without one the page chooses."""
        fields = {"v": self.summary["version"], "name": self.summary["scenario"], "seed": self.seed, "digest": self.digest}
        if at is not None:
            fields["at"] = _nanoseconds(at)
        fields["set"] = [f"{key}={words(value)}" for key, value in (_defaults(self.name) | self.settings).items()]
        fields["yaml"] = _packed((self.directory / "scenario.yaml").read_bytes())
        page = os.environ.get("LIGHTCONE_PAGE") or SERVED
        return f"{page.partition('#')[0]}#{urllib.parse.urlencode(fields, doseq=True)}"

    def picture(self, alt, at=None, **window):
        """Show the space-time diagram; alt says in words what is to be seen. Below it are the transcript, folded, and the
        link to the moment at, by default the end of the window."""
        self._show(self.drawn("svg", client_lanes=True, **window).encode(), alt, window.get("to") if at is None else at,
                   self.drawn("text", **window))

    def image(self, name):
        """Return the bytes of an image in the results. Plots are slow to draw, so the run is repeated for them."""
        drawn = self.directory.with_name("drawn")
        if not (self.directory / name).exists() and not drawn.exists():
            call("run", *self._chosen, "--out", drawn, "--json")
        return ((drawn if drawn.exists() else self.directory) / name).read_bytes()

    def file(self, name, alt, at=None):
        """Show an image of the results directory, a PNG or SVG file, and the link to the moment at."""
        self._show(self.image(name), alt, at)

    def _show(self, image, alt, at, transcript=""):
        show_image(image, alt, f"Seed {self.seed}, digest {self.digest}.", transcript, self.link(at))

    def page(self):
        """Keep the page to explore (trace.html) in out/, and say where."""
        out = HERE.parent / "out" / f"notebook-{self.name}-{self.seed}"
        call("run", *self._chosen, "--out", out, "--json")
        print(f"open in a browser: {out.relative_to(HERE.parent) / 'trace.html'}")


@functools.lru_cache(maxsize=256)
def _run(name, settings, seed):
    return Run(name, {key: json.loads(value) for key, value in settings}, seed)


def run(name, settings=None, seed=1):
    """A run of a scenario with these settings (--set): {"network.loss": 0.1}. The same run is made once."""
    return _run(name, tuple((key, json.dumps(value)) for key, value in (settings or {}).items()), seed)


def runs(name, settings=None, seeds=range(1, 21)):
    """The runs of these seeds, on all cores."""
    return list(_workers.map(lambda seed: run(name, settings, seed), seeds))


class Row:
    """One run of which only the measures are kept."""

    def __init__(self, row, name, settings):
        self._row, self.seed, self.failed = row, int(row["seed"]), row["failed"] if isinstance(row["failed"], str) else ""
        self.name, self.settings = name, settings
        self._chosen = [_scenario(name), *_overrides(name, settings), "--seed", str(self.seed)]

    replay, drawn = Run.replay, Run.drawn

    def value(self, name):
        if name not in self._row:
            raise KeyError(f"metric is {name!r}, want one of {list(self._row)}")
        return self._row[name]

    def above(self, name: str) -> bool:
        """Report whether the value is only a lower bound, because the run ended first."""
        return bool(self._row.get(name + _BOUND, 0) > 0)

    def image(self, name):
        return run(self.name, self.settings, self.seed).image(name)


def measured(name, settings=None, seeds=range(1, 21)):
    """Like runs, but only the measures (value) and the first check that fell (failed, or ""): much faster."""
    overrides = _overrides(name, settings or {})
    table = _sweep([_scenario(name), "--seeds", f"{seeds[0]}..{seeds[-1]}", *overrides])
    return [Row(row, name, settings or {}) for row in table.to_dict("records")]


_BOUND = ": lower bound"  # ends the name of the column that marks a metric's lower bounds


def _column(header: str) -> str:
    """Return the name of a column of runs.csv without its unit."""
    metric = header.removesuffix(" (lower bound)")
    name = re.sub(r" \([^()]*\)$", "", metric)
    return name if metric == header else name + _BOUND


def _sweep(chosen):
    """The table runs.csv of a sweep, its measures by their names without the units."""
    out = pathlib.Path(tempfile.mkdtemp(dir=_results.name)) / "sweep"
    call("sweep", *chosen, "--yes", "--json", "--out", out)
    table = read_csv(out / "runs.csv").rename(columns=_column)
    return table.loc[:, ~table.columns.duplicated()]  # of a factor its label, not the value beside it


class Sweep:
    """A grid of runs. runs is a table with a row for each: the levels of the factors, seed, verdict and measures, by name."""

    def __init__(self, name, vary, seeds, settings):
        self.factors = list(vary)
        axes = [part for key, levels in vary.items() for part in ("--vary", f"{key}={','.join(map(words, levels))}")]
        chosen = [_scenario(name), "--seeds", str(seeds), *axes, *_overrides(name, settings)]
        self.replay = "lightcone sweep " + shlex.join(chosen)
        self.runs = _sweep(chosen)

    def mean(self, column):
        """The mean of a column at every point: a table of the factors, mean, low, high (95 %) and n."""
        rows = []
        for _, group in self.runs.groupby(self.factors[0] if len(self.factors) == 1 else self.factors, sort=False):
            row = group[self.factors].iloc[0].to_dict() | mean(group[column])
            bounds = int(group[column + _BOUND].gt(0).sum()) if column + _BOUND in group else 0
            if bounds:
                point = ", ".join(f"{factor}={row[factor]}" for factor in self.factors)
                print(f"With {point}, {column} is only a lower bound in {bounds} of {len(group)} runs, so its mean is too.")
                row["low"] = row["high"] = float("nan")
            rows.append(row)
        return pandas.DataFrame(rows)


def four_errors(measure):
    """Four standard errors either way of a measure of one run, whose interval is at 95 %: 1.96 of them."""
    value, wider = measure["value"], 4 / 1.96 if measure.get("level") == 0.95 else 1
    return value - wider * (value - measure["low"]), value + wider * (measure["high"] - value)


def mean(values):
    """Mean and 95 % interval of independent values, by Student's t: mean, low, high, n."""
    values = pandas.Series(list(values)).dropna()
    n = len(values)
    z, v = 1.959964, max(n - 1, 1)
    t = z + (z**3 + z) / (4 * v) + (5 * z**5 + 16 * z**3 + 3 * z) / (96 * v**2)  # Cornish and Fisher's expansion
    half = t * values.std() / n**0.5 if n > 1 else float("nan")
    return {"mean": values.mean(), "low": values.mean() - half, "high": values.mean() + half, "n": n}


def sweep(name, vary, seeds=30, settings=None):
    """A grid of runs, seeds 1 to seeds at every point: the same for all, so that points differ by their settings alone."""
    return Sweep(name, vary, seeds, settings or {})


def availability(diagram, *flags):
    """What the command says of a block diagram, as its JSON document."""
    return json.loads(call("availability", diagram, *flags, "--json"))


def hunt(name, settings=None, seeds="1..100", *flags):
    """What the command says of a hunt, as its JSON document."""
    out = pathlib.Path(tempfile.mkdtemp(dir=_results.name)) / "found"
    return json.loads(call("hunt", _scenario(name), "--seeds", seeds, *_overrides(name, settings or {}), *flags, "--json", "--out", out))


# Figures: the markers, dashes and hatches tell apart what the colours (Okabe and Ito) do.

COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#000000"]
MARKERS = ["o", "s", "^", "D", "v"]
DASHES = ["-", "--", "-.", ":", (0, (5, 1))]
HATCHES = ["", "///", "...", "xxx", "\\\\\\"]

matplotlib.use("agg")
matplotlib.rcParams.update({
    "svg.hashsalt": "lightcone", "svg.fonttype": "path", "font.size": 10, "figure.figsize": (7, 3.4), "figure.constrained_layout.use": True,
    "axes.grid": True, "grid.color": "#dddddd", "axes.spines.top": False, "axes.spines.right": False, "axes.axisbelow": True, "legend.frameon": False,
})


def axes(x, y, title="", columns=1, **options):
    """A figure and its axes, with the quantity and the unit on each."""
    figure = matplotlib.figure.Figure()
    ax = figure.subplots(1, columns, **options)
    for a in [ax] if columns == 1 else ax:
        a.set_xlabel(x)
        a.set_ylabel(y)
    figure.suptitle(title, fontsize=10)
    return figure, ax


def points(ax, x, mean, low, high, label, i=0):
    """Means with intervals; i chooses colour, marker and dashes."""
    mean = pandas.Series(list(mean))
    spread = [mean - list(low), pandas.Series(list(high)) - mean]
    ax.errorbar(list(x), mean, yerr=[s.clip(lower=0) for s in spread], label=label, color=COLOURS[i], marker=MARKERS[i], linestyle="none", capsize=3)


def curve(ax, x, y, label, i=0):
    """A closed form."""
    ax.plot(list(x), list(y), label=label, color=COLOURS[i], linestyle=DASHES[(i + 1) % len(DASHES)])


def show(figure, alt):
    """Show a figure; alt says in words what is to be seen."""
    out = io.StringIO()
    figure.savefig(out, format="svg", metadata={"Date": None})
    show_image(out.getvalue().encode(), alt)


def _anchor(link):
    serve = "<code>go run ./cmd/lightcone serve</code> at the top of the clone" if (HERE.parent / "cmd").is_dir() else "<code>lightcone serve</code>"
    start = f" (first start it: {serve})" if link.startswith(SERVED) else ""
    return f'<a href="{html.escape(link)}" target="_blank" rel="noopener">Open this run in the page</a>{start}.'


def show_image(image, alt, caption="", transcript="", link=""):
    """Show the bytes of an SVG or PNG with a description, a link to the page, and its transcript in a fold."""
    from IPython.display import display
    kind = "png" if image.startswith(b"\x89PNG") else "svg+xml"
    source = base64.b64encode(image).decode()
    text = f'<figure><img alt="{html.escape(alt, quote=True)}" style="max-width:100%;background:white" src="data:image/{kind};base64,{source}">'
    text += f'<figcaption><p aria-hidden="true">{html.escape(alt)}</p>'  # a screen reader has read it with the image
    text += f"{html.escape(caption)} {_anchor(link) if link else ''}</figcaption></figure>"
    if transcript:
        text += f"<details><summary>text version</summary><pre>{html.escape(transcript)}</pre></details>"
    display({"text/html": text, "text/plain": "\n".join(filter(None, [alt, caption, link, transcript]))}, raw=True)
