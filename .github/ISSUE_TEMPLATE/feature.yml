name: Feature request
description: Suggest an improvement to the library or its documentation.
labels: [enhancement]
body:
  - type: textarea
    id: goal
    attributes:
      label: What are you building, and what is in the way?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: Show the code that you would like to write, and your current workaround.
