"""Draws the opening diagram of a notebook, which is committed as an output so that a code host shows it."""

import base64
import contextlib
import io
from typing import Any
from unittest import mock

import lightcone

CELL = "run-zero"


def outputs(source: str) -> list[dict[str, Any]]:
    """Run the opening cell, and return its first image as the cell's outputs. Running the notebook replaces them."""
    with mock.patch.object(lightcone, "show_image") as show_image, contextlib.redirect_stdout(io.StringIO()):
        exec(source, {})
    shown = [call.args for call in show_image.call_args_list]
    # Plots differ between versions of matplotlib, so the first image that the command has drawn is kept.
    image, description = next(arguments[:2] for arguments in shown if b"matplotlib" not in arguments[0])
    if image.startswith(b"\x89PNG"):
        data: dict[str, Any] = {"image/png": base64.b64encode(image).decode()}
    else:
        data = {"image/svg+xml": image.decode().splitlines(True)}
    return [{"output_type": "display_data", "data": data | {"text/plain": [description]}, "metadata": {}}]
