name: A verdict that I doubt
description: A test passed, failed or was invalid, and you think that this is wrong.
body:
  - type: textarea
    id: verdict
    attributes:
      label: The verdict as the run printed it, and what you expect instead
    validations: {required: true}
  - type: input
    id: version
    attributes:
      label: Version of Quorate, and the plan or options that differ from the reference
    validations: {required: true}
  - type: textarea
    id: record
    attributes:
      label: The test's `timeline.jsonl` (pack it with `gzip -k`, and attach that; it contains no secret of the lab)
