# Programs that follow the manual of the latest release must keep working. make api checks that in two ways.

# The manual's programs and the starters of this commit must build with the working tree.
release: 31e2bf69

# The importable packages must have no incompatible change since this commit.
baseline: b25b9140

# Patterns for the reports of apidiff that break no program which follows the manual.
accepted:
  - '^\./models/network\.Adversary: removed'
  - '^\./experiments/scenario\.Version: value changed from '
  - '^\./protocols/declare\.Duplicates: value changed from '
  - '^\./experiments/scenario\..*: changed from .*/internal/input/grid\..* to .*/internal/input/sweepspec\.'
