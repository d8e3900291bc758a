# A sweep as a GitHub Actions job matrix. Copy this file into .github/workflows in this repository.
#
# The artifact "results" holds the sweep's results. To change the number of shards, edit the list.
name: sweep
on:
  workflow_dispatch:
    inputs:
      sweep:
        description: what is swept, as on the command line
        default: raft-elections --seeds 1000
env:
  SWEEP: ${{ inputs.sweep }}
jobs:
  plan:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - run: CGO_ENABLED=0 go build -o lightcone ./cmd/lightcone
      - run: ./lightcone plan $SWEEP --out sweep
      - uses: actions/upload-artifact@v4
        with:
          name: plan
          path: |
            lightcone
            sweep/plan.json
  part:
    needs: plan
    runs-on: ubuntu-latest
    strategy:
      matrix:
        index: [0, 1, 2, 3]
    steps:
      - uses: actions/download-artifact@v4
        with: {name: plan}
      - run: chmod +x lightcone
      - run: ./lightcone run sweep --shard ${{ matrix.index }}/${{ strategy.job-total }}
      - uses: actions/upload-artifact@v4
        with:
          name: part-${{ matrix.index }}
          path: sweep/part-${{ matrix.index }}-of-${{ strategy.job-total }}
  merge:
    needs: part
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v4
        with: {name: plan}
      - uses: actions/download-artifact@v4
        with: {pattern: part-*, path: sweep, merge-multiple: true}
      - run: chmod +x lightcone
      - run: ./lightcone merge sweep --out results
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: results, path: results}
