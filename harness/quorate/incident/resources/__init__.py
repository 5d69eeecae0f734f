"""Why an operation of a resource failed, or a VM ended."""
