"""Calls of `crm_attribute`, `crm_standby`, `crm_resource` and `cibadmin` in a script."""
