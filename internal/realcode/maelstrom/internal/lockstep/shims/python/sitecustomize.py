"""Makes an unmodified Python program a lockstep node. Python imports this module from PYTHONPATH before the program."""
import os
import sys


def start() -> None:
    if os.environ.pop("LIGHTCONE_LOCKSTEP", None):  # child processes are not nodes
        setting, sys.dont_write_bytecode = sys.dont_write_bytecode, False  # or every start would compile the shim
        import lightcone_library
        sys.dont_write_bytecode = setting
        lightcone_library.install()

    # Run the installation's own sitecustomize, which this module hides.
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = this


start()
