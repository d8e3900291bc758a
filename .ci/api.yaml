# The releases whose Go API must keep working, oldest first. make api compares each with the working tree.
#
# moved     packages whose names have since become aliases; apidiff cannot follow those, so cmd/moved checks these packages
# accepted  patterns for the other reports of apidiff that break no program
# programs  folders that were written against the release, and must build with the current packages

releases:
  - commit: 8c0da1c
    moved: [experiments, internal/draw/figure, internal/sweep/parquet, models/fault, protocols]
    accepted:
      - '^\./cmd/lightcone\.Main: removed$' # nobody can import a command
      - '^\./experiments\.Max(Plan|Repro)Size: value changed from ' # these limits have grown
    programs: [cmd/lightcone]
  - commit: 665d89b
    moved: [experiments, experiments/availability-raft, experiments/detectors, models/fault, internal/systems/services/model]
    programs: [cmd/command]
  - commit: c2029b7b
    moved: [experiments, experiments/availability-raft, experiments/detectors, models/fault]
    accepted: ['^\./sim/clustertest/(nodebuild|programhost|testcommand)\.[^:]+: changed from '] # checked for the next release
  - commit: b7dd208c
    moved: [experiments, experiments/availability-raft, experiments/detectors, models/fault,
            sim/clustertest/nodebuild, sim/clustertest/programhost, sim/clustertest/testcommand]
  - commit: 83fac109
    moved: [experiments, experiments/availability-raft, experiments/detectors, models/fault]
  - commit: 946f2b96
    moved: [experiments, experiments/availability-raft, experiments/detectors, models/fault]
  - commit: c5f72838
  - commit: 890c4089
  - commit: a46ebd12
  - commit: 7505cc3a
  - commit: aeda26d8
  - commit: 9d654718

# These are accepted for every release.
accepted:
  - '^\./experiments(/scenario)?\.Version: value changed from '
  - '^package .*/experiments/faults: removed$' # it had only tests
  - '^\./sim/simtest\.DefaultHuntEvents: value changed from ' # the budget has grown

# A package whose comment says that most programs need not import it may gain only the exports listed here, since the latest
# release. Each is permanent, so prefer a package under internal.
added: []
