name: Bug report
description: Something does not work as documented. For vulnerabilities, see SECURITY.md.
labels: [bug]
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the error or fault code, if there is one.
    validations:
      required: true
  - type: textarea
    id: reproduction
    attributes:
      label: Reproduction
      description: Code or a simulator seed. Say how many tabs or devices took part, and which were hidden or asleep.
    validations:
      required: true
  - type: input
    id: environment
    attributes:
      label: Environment
      description: The versions of Doyen, the browser or runtime, and the bundler, and whether the page uses HTTPS.
    validations:
      required: true
  - type: textarea
    id: diagnostics
    attributes:
      label: Diagnostics
      description: The output of `node.inspect()` or the `debug` option from each member. Remove anything private.
      render: text
