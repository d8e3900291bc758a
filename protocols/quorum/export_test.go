package quorum

var Intersects = intersects
