// Jobs: when a node's processor is busy, and how long a message waits for it. See also svg_jobs.go.
/* global NONE, xOf, laneY, eachVisible, visibleBlocks, duration, legendLine */
// The other scripts of the viewer share this scope, and call these functions.
/* eslint no-unused-vars: ["error", { "varsIgnorePattern": "^(paintJobs|endAtQueue|jobWords|jobLegend)$" }] */

// In pixels: from the lane to the edge of a job and to the start of a wait, the narrowest job with a border, and the shortest wait.
const JOB_REACH = 10, QUEUE_REACH = 30, NARROW_JOB = 4, VISIBLE_WAIT = 3;

// beforeEvent returns the x of the time some nanoseconds before an event, on its lane.
const beforeEvent = (v, i, ns) => xOf(v, v.scale.place(v.r.node[i], v.r.time[i] - ns));

// paintJobs draws a box around the lane for each job, including those of folded events.
function paintJobs(v) {
  const { r, c, theme: t } = v;
  if (r.jobs.size === 0) return;
  c.fillStyle = t.busy;
  c.strokeStyle = t.muted;
  c.lineWidth = 0.6;
  eachVisible(visibleBlocks(v.eventBlocks, v), (i) => {
    const job = r.jobs.get(i);
    if (!job?.worked || (v.as !== NONE && !v.shown[i])) return;
    const x = beforeEvent(v, i, job.worked);
    const width = xOf(v, v.scale.u[i]) - x;
    const top = laneY(v, r.node[i]) - JOB_REACH;
    c.fillRect(x, top, width, 2 * JOB_REACH);
    if (width >= NARROW_JOB) c.strokeRect(x, top, width, 2 * JOB_REACH);
  });
}

// endAtQueue ends the segment s of delivery i where the message reached the processor's queue. If the wait is long enough to see, the
// segment ends next to the lane, and its field served is the point at which the work starts.
function endAtQueue(v, i, s) {
  const job = v.r.jobs.get(i);
  if (!job || s.y0 === s.y1) return s;
  const start = beforeEvent(v, i, job.worked);
  const side = Math.sign(s.y0 - s.y1);
  s.x1 = Math.max(beforeEvent(v, i, job.waited + job.worked), Math.min(s.x0, s.x1));
  if (start - s.x1 < VISIBLE_WAIT) return s;
  s.served = [start, s.y1 + side * JOB_REACH];
  s.y1 += side * Math.min(QUEUE_REACH, v.gap / 2.5);
  return s;
}

// jobWords continues the sentence of an event that ended a job.
function jobWords(r, i) {
  const job = r.jobs.get(i);
  if (!job) return '';
  const waited = job.waited ? `waiting ${duration(job.waited)} and ` : '';
  return `, after ${waited}${duration(job.worked)} of work`;
}

function jobLegend(v) {
  const { r, theme: t } = v;
  const box = (c) => {
    c.fillStyle = t.busy;
    c.strokeStyle = t.muted;
    c.fillRect(4, 3, 32, 16);
    c.strokeRect(4, 3, 32, 16);
  };
  return [
    ['processor is busy', r.jobs.size > 0, box],
    ['waits for the processor', r.jobs.size > 0, (c) => legendLine(c, t.queued, [2, 2], 34)],
  ];
}
