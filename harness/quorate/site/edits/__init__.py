"""What a fix is, and the functions that make its edits. The rules call them."""
