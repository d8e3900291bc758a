// The start: with the run that the page carries, or as a stage for the page that frames it.

const started = performance.now(), carried = JSON.parse(document.getElementById('data').textContent);

function begin(viewer) {
  viewer.start();
  publish(viewer, started);
  document.body.dataset.ready = 'true';
  return viewer;
}

if (carried) begin(new Viewer(carried));
else {
  document.body.classList.add('framed', 'plain');
  window.makeStage = (data, host) => begin(new Stage(data, host));
}
