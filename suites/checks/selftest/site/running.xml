<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
<configuration>
<crm_config/>
<nodes><node id="1" uname="east"/><node id="2" uname="west"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_xvm"/>
  <master id="disks"><primitive id="disk" class="ocf" provider="linbit" type="drbd">
    <instance_attributes id="settings"><nvpair id="name" name="drbd_resource" value="mail"/></instance_attributes>
  </primitive></master>
  <primitive id="mail" class="ocf" provider="heartbeat" type="VirtualDomain"/>
</resources>
<constraints>
  <rsc_colocation id="with" rsc="mail" with-rsc="disks" with-rsc-role="Master" score="INFINITY"/>
  <rsc_order id="after" first="disks" first-action="promote" then="mail" then-action="start"/>
</constraints>
</configuration>
<status>
<node_state id="1" uname="east" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="1"><instance_attributes id="status-1">
  <nvpair name="master-disk" id="of-east" value="10000"/>
</instance_attributes></transient_attributes>
<lrm id="1"><lrm_resources>
<lrm_resource id="disk" class="ocf" provider="linbit" type="drbd">
  <lrm_rsc_op id="disk-1" interval="0" op-status="0" transition-key="1:1:0:000000000000000000000000000000000000" call-id="1" operation="promote" rc-code="0"/>
</lrm_resource>
<lrm_resource id="mail" class="ocf" provider="heartbeat" type="VirtualDomain">
  <lrm_rsc_op id="mail-2" interval="0" op-status="0" transition-key="1:1:0:000000000000000000000000000000000000" call-id="2" operation="start" rc-code="0"/>
</lrm_resource>
</lrm_resources></lrm></node_state>
<node_state id="2" uname="west" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="2"><instance_attributes id="status-2">
  <nvpair name="master-disk" id="of-west" value="10000"/>
</instance_attributes></transient_attributes>
<lrm id="2"><lrm_resources>
<lrm_resource id="disk" class="ocf" provider="linbit" type="drbd">
  <lrm_rsc_op id="disk-3" interval="0" op-status="0" transition-key="1:1:0:000000000000000000000000000000000000" call-id="3" operation="start" rc-code="0"/>
</lrm_resource>
<lrm_resource id="mail" class="ocf" provider="heartbeat" type="VirtualDomain">
  <lrm_rsc_op id="mail-4" interval="0" op-status="0" transition-key="1:1:7:000000000000000000000000000000000000" call-id="4" operation="monitor" rc-code="7"/>
</lrm_resource>
</lrm_resources></lrm></node_state>
</status></cib>
