programs:
  db: {package: ./ledger, env: {FIXED: none}}
duration: 1s
faults:
  - {kind: kill, node: db, at: 300ms, for: 10ms}
