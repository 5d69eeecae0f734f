"""Why a node was fenced, or was not."""
