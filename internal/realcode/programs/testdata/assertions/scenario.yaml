programs:
  db: {package: .}
duration: 1s
