"""Why a link, a member or the quorum was lost."""
