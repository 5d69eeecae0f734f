<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="stonith-enabled" value="true" id="nvpair-1"/>
        <nvpair name="stonith-max-attempts" value="INFINITY" id="nvpair-2"/>
        <nvpair name="placement-strategy" value="utilization" id="nvpair-3"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="east">
        <utilization id="utilization-5">
          <nvpair name="hv_memory" value="8192" id="nvpair-6"/>
        </utilization>
      </node>
      <node id="2" uname="west">
        <utilization id="utilization-8">
          <nvpair name="hv_memory" value="8192" id="nvpair-9"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="fence-east" class="stonith" type="fence_virt">
        <operations id="operations-16">
          <op name="monitor" interval="1h" id="op-17"/>
        </operations>
        <instance_attributes id="quorate-primitive-fence-east-1">
          <nvpair id="quorate-primitive-fence-east-1-ipaddr" name="ipaddr" value="10.77.0.1"/>
          <nvpair id="quorate-primitive-fence-east-1-key_file" name="key_file" value="/etc/cluster/fence_xvm.key"/>
          <nvpair id="quorate-primitive-fence-east-1-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="quorate-primitive-fence-east-1-pcmk_host_list" name="pcmk_host_list" value="east"/>
          <nvpair id="quorate-primitive-fence-east-1-pcmk_delay_base" name="pcmk_delay_base" value="15"/>
        </instance_attributes>
      </primitive>
      <primitive id="fence-west" class="stonith" type="fence_virt">
        <operations id="operations-23">
          <op name="monitor" interval="1h" id="op-24"/>
        </operations>
        <instance_attributes id="quorate-primitive-fence-west-1">
          <nvpair id="quorate-primitive-fence-west-1-ipaddr" name="ipaddr" value="10.77.0.1"/>
          <nvpair id="quorate-primitive-fence-west-1-key_file" name="key_file" value="/etc/cluster/fence_xvm.key"/>
          <nvpair id="quorate-primitive-fence-west-1-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="quorate-primitive-fence-west-1-pcmk_host_list" name="pcmk_host_list" value="west"/>
        </instance_attributes>
      </primitive>
      <primitive id="mail" class="ocf" type="VirtualDomain" provider="heartbeat">
        <operations id="operations-28">
          <op name="monitor" interval="30s" id="op-29"/>
          <op name="stop" interval="0" timeout="3min" id="op-30"/>
        </operations>
        <utilization id="utilization-31">
          <nvpair name="hv_memory" value="4096" id="nvpair-32"/>
        </utilization>
        <instance_attributes id="quorate-primitive-mail-2">
          <nvpair id="quorate-primitive-mail-2-config" name="config" value="/etc/guests/mail.xml"/>
          <nvpair id="quorate-primitive-mail-2-hypervisor" name="hypervisor" value="qemu:///system"/>
          <nvpair id="quorate-primitive-mail-2-autoset_utilization_cpu" name="autoset_utilization_cpu" value="false"/>
          <nvpair id="quorate-primitive-mail-2-autoset_utilization_host_memory" name="autoset_utilization_host_memory" value="false"/>
          <nvpair id="quorate-primitive-mail-2-autoset_utilization_hv_memory" name="autoset_utilization_hv_memory" value="false"/>
        </instance_attributes>
      </primitive>
      <clone id="routers">
        <primitive id="router" class="ocf" type="ping" provider="pacemaker">
          <operations id="operations-39">
            <op name="monitor" interval="15s" id="op-40"/>
          </operations>
          <instance_attributes id="quorate-primitive-router-1">
            <nvpair id="quorate-primitive-router-1-host_list" name="host_list" value="10.77.2.1"/>
            <nvpair id="quorate-primitive-router-1-multiplier" name="multiplier" value="1000"/>
            <nvpair id="quorate-primitive-router-1-dampen" name="dampen" value="25s"/>
          </instance_attributes>
        </primitive>
      </clone>
      <clone id="disks">
        <meta_attributes id="meta_attributes-42">
          <nvpair name="promotable" value="true" id="nvpair-43"/>
          <nvpair name="promoted-max" value="1" id="nvpair-44"/>
          <nvpair name="clone-max" value="2" id="nvpair-45"/>
          <nvpair name="notify" value="true" id="nvpair-46"/>
        </meta_attributes>
        <primitive id="disk" class="ocf" type="drbd" provider="linbit">
          <operations id="operations-50">
            <op name="monitor" interval="29s" role="Promoted" id="op-51"/>
            <op name="monitor" interval="31s" role="Unpromoted" id="op-52"/>
          </operations>
          <instance_attributes id="quorate-primitive-disk-1">
            <nvpair id="quorate-primitive-disk-1-drbd_resource" name="drbd_resource" value="mail"/>
          </instance_attributes>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="not-east" rsc="fence-east" score="-INFINITY" node="east"/>
      <rsc_location id="not-west" rsc="fence-west" score="-INFINITY" node="west"/>
      <rsc_location id="mail-prefers" rsc="mail" score="50" node="east"/>
      <rsc_location id="mail-connected" rsc="mail">
        <rule score-attribute="pingd" id="rule-57">
          <expression operation="defined" attribute="pingd" id="expression-58"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="mail-on-disk" score="INFINITY" rsc="mail" with-rsc="disks" with-rsc-role="Promoted"/>
      <rsc_order id="mail-after-disk" kind="Mandatory" first="disks" first-action="promote" then="mail" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="meta_attributes-61">
        <nvpair name="resource-stickiness" value="200" id="nvpair-62"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="meta_attributes-63">
        <nvpair name="timeout" value="120s" id="nvpair-64"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status/>
</cib>
