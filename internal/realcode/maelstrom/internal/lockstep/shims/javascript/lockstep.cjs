// Makes an unmodified Node program a lockstep node. Node loads this file with --require, before the program.
'use strict';

if (process.env.LIGHTCONE_LOCKSTEP) {
  delete process.env.LIGHTCONE_LOCKSTEP; // child processes and workers are not nodes
  const host = require('./host.cjs');
  const timers = require('./timers.cjs');
  const stdio = require('./stdio.cjs');
  require('./clocks.cjs');
  require('./random.cjs');
  require('module').syncBuiltinESMExports();

  // next returns the next callback to run, or nothing if the program has finished.
  const next = () => {
    host.charge(timers.untilNext);
    for (;;) {
      const callback = timers.takeDue() ?? stdio.takeInput() ?? timers.takeImmediate();
      if (callback || !(timers.keepAlive() || stdio.keepAlive())) return callback;
      host.endStep(timers.untilNext());
    }
  };

  // Node emits beforeExit when its event loop is empty: promises have settled, modules have loaded and file operations
  // have finished. Running one callback at each such moment makes their order independent of real time.
  const emit = process.emit;
  process.emit = function (event, ...args) {
    if (event !== 'beforeExit') return emit.call(this, event, ...args);
    let callback = next();
    if (!callback) {
      emit.call(this, event, ...args);
      callback = next();
    }
    if (callback) timers.realSetImmediate(callback);
    return true;
  };
}
