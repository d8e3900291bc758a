"""The plots and tables of lab 4, failure detectors."""

from typing import Any

import pandas

import lightcone as lc

MODELS: dict[str, dict[str, Any]] = {  # settings of scenarios/detector.yaml
    "synchronous": {},
    "partially synchronous": {"network.timing": {"model": "partially-synchronous", "delta": "80ms", "gst": "10s"},
                              "network.latency": "exponential(mean=150ms)"},
    "asynchronous": {"network.timing": {"model": "asynchronous", "held": 0.2}, "network.latency": "exponential(mean=40ms)"},
}

SAFE_MS = 181  # just above δ + η; it answers a prediction, so the notebook does not spell it out

STARVED = {"starved": {"share": 0.3, "for": "700ms"}}  # the link sometimes holds all messages
PARTIAL = {"network.timing": {"model": "partially-synchronous", "delta": "80ms", "gst": "10s"} | STARVED}
SWEPT: dict[str, dict[str, Any]] = {  # the curves of the sweep, which differ only in their timing model
    "synchronous": {},
    "partially synchronous": PARTIAL,
    "asynchronous": {"network.timing": {"model": "asynchronous"} | STARVED},
    "partially synchronous, after GST": PARTIAL | {"warm-up": "11s", "duration": "41s", "faults": None},
}

PREY = {  # the detectors of exercise 5
    "timeout 2 s": {"params.algorithm": "timeout", "params.timeout": "2s"},
    "growing by 500 ms": {"params.algorithm": "growing", "params.timeout": "500ms", "params.step": "500ms"},
    "phi 8": {"params.algorithm": "phi", "params.threshold": 8},
    "nfd-e 1 s": {"params.algorithm": "nfd-e", "params.alpha": "1s"},
}


def timeout(ms: float) -> dict[str, Any]:
    return {"params.timeout": f"{ms}ms"}


def reveal(lab: Any) -> None:
    """Compare the predictions with measurements."""
    runs = lc.measured("detector", timeout(150), range(1, 31))
    wrong = lc.mean(run.value("mistakes") for run in runs)
    worst = max(runs, key=lambda run: int(run.value("mistakes")))
    lab.compare("mistakes", wrong["mean"], "in 30 s, 30 seeds", wrong["low"], wrong["high"], worst)
    mistakes = sum(run.value("mistakes") for run in lc.measured("detector", timeout(lab.predictions["safe"]), range(1, 101)))
    print(f"with your timeout of {lab.predictions['safe']} ms: {mistakes} mistakes in 100 runs")


def compare(timeout_ms: float) -> None:
    """Print the mistakes and the detection time of one timeout under each timing model."""
    print(f"with a timeout of {timeout_ms} ms:")
    for name, model in MODELS.items():
        runs = lc.measured("detector", model | timeout(timeout_ms), range(1, 31))
        wrong, soon = (lc.mean(run.value(metric) for run in runs) for metric in ("mistakes", "detection time"))
        print(f"{name:22} {wrong['mean']:6.1f} ({wrong['low']:.1f} .. {wrong['high']:.1f}) mistakes"
              f"   crash detected after {soon['mean'] * 1000:.0f} ms")


def heartbeats(seed: int) -> pandas.DataFrame:
    """Return the arrival times of heartbeats 0 to 29, and the silence before each."""
    arrivals = lc.run("detector", {"duration": "3s"}, seed).events("deliver", node=0)["t"].astype(float).reset_index(drop=True) / 1e6
    table = pandas.DataFrame({"arrives (ms)": arrivals, "silence before it (ms)": arrivals - arrivals.shift(fill_value=0)})
    return table.round(2).rename_axis("heartbeat")


def plot_mistakes(timeouts: list[int]) -> None:
    """Plot the mistakes against the timeout in ms, for each timing model."""
    figure, ax = lc.axes("timeout T (ms)", "mistakes in 30 s", "30 seeds; mean and 95 % confidence interval")
    for i, (name, model) in enumerate(SWEPT.items()):
        m = lc.sweep("detector", {"params.timeout": [f"{t}ms" for t in timeouts]}, 30, model).mean("mistakes")
        lc.points(ax, timeouts, m["mean"].clip(lower=0.02), m["low"].clip(lower=0.02), m["high"].clip(lower=0.02), name, i)
    fine = range(102, 179)
    lc.curve(ax, fine, [150 * ((180 - t) / 80) ** 2 for t in fine], "300 · ½((η+δ−T)/δ)²", 0)
    ax.set_yscale("log")
    ax.set_xscale("log")
    ax.set_xticks([100, 200, 500, 1000, 2000], labels=["100", "200", "500", "1000", "2000"])
    ax.tick_params(axis="x", which="minor", labelbottom=False)
    ax.legend()
    lc.show(figure, "Mistakes against the timeout, on logarithmic axes. In the synchronous model they follow the closed form down to "
                    "none at 180 ms, and so they do in the partially synchronous model after GST. Before GST and in the asynchronous "
                    "model they become rarer, but remain at 2 s.")


def hunt_floodset(rounds: int, round_ms: int, stall_ms: int) -> None:
    """Hunt for a disagreement in FloodSet with and without a bound on delays, and draw any that is found."""
    decision_ms = (rounds + 1) * round_ms  # the first round starts after one round length
    synchronous = {"params.rounds": rounds, "params.round": f"{round_ms}ms", "duration": f"{decision_ms + round_ms}ms"}
    stalls = {"model": "asynchronous", "starved": {"share": 0.3, "for": f"{stall_ms}ms"}}
    for name, settings in {"synchronous": synchronous, "asynchronous": synchronous | {"network.timing": stalls}}.items():
        found = lc.hunt("rounds", settings)
        if not found["failures"]:
            print(f"{name}: no disagreement in {found['runs']} runs")
            continue
        failure = found["failures"][0]
        print(f"{name}, seed {failure['seed']}: {failure['detail']}")
        lc.run("rounds", settings, failure["seed"]).picture(
            "No node crashes, but the messages with the smallest value miss their rounds, and two nodes decide differently.")
