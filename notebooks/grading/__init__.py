"""Grades handed-in notebooks without trusting them. docs/howto/run-a-course.md is the manual.

In the grader's process:

    batch      the command: finds hand-ins, grades them in parallel, resumes
    gradescope reads a submission's metadata, and writes results.json
    roster     who handed in which file
    classlist  finds a student by any spelling of a name
    identity   whose parameters a hand-in is checked with
    golab      grades a Go lab
    threadslab grades a Go lab that needs the race detector
    notebook   grades a notebook lab
    handin     reads a notebook, and collects its free-text answers
    checker    checks the answers of one hand-in, and returns the result as plain data
    course     the labs' notebooks, and the helpers that students may use
    simulator  limits and caches the checker's simulations
    session    starts the student's process, and enforces its limits
    machine    tells the grader's own failures from the student's
    outputs    gradebooks and feedback pages

For the labs in an instructor's folder:

    authoring      the command: prepares each lab, and verifies it
    notebooktrial  checks a notebook lab's declarations, and tries its solution and wrong answers
    gotrial        does the same for a Go lab
    draft          turns an instructor's notebook into the one that students get
    mistakes       reports a mistake with the instructor's file

In the student's process, from a copy in a temporary folder:

    guard      sets the limits, and kills every process that the student's code starts
    child      runs cells, and returns answers
    cells      decides which cells an answer needs
    magics     translates IPython syntax

Both sides encode answers with labkit.wire. The module server checks answers for the notebooks of a student folder.
"""
